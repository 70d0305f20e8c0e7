package dev.funes.concurrent;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs named tasks on one daemon thread (ADR 92). Whatever a task throws goes to {@link
 * TaskFailures}, and a periodic task runs again. A task whose write or fsync fails must therefore
 * stop the node itself. Tasks submitted after a shutdown are dropped. Thread-safe.
 */
public final class Scheduler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);

  /** A delayed or periodic task. */
  public interface Task {
    /** Prevents further runs, without interrupting the current one. */
    void cancel();
  }

  private final TaskLane thread;
  private final TickGrid grid;
  private final Set<Periodic> periodic = ConcurrentHashMap.newKeySet();

  public Scheduler(String threadName) {
    this(new TaskLane.OfThread(threadName), TaskClock.SYSTEM);
  }

  /** A scheduler without a thread, whose tasks run while the clock advances. */
  public Scheduler(ManualClock clock) {
    this(new TaskLane.OfClock(clock), clock);
  }

  private Scheduler(TaskLane thread, TaskClock clock) {
    this.thread = thread;
    this.grid = new TickGrid(clock::nanos);
  }

  /** Runs a task repeatedly, with a pause before each run that {@link TickGrid} aligns. */
  public Task every(String name, long pauseMillis, Runnable task) {
    return every(name, () -> pauseMillis, task);
  }

  /** For a task that pauses longer while it has no work. The supplier is called after each run. */
  public Task every(String name, LongSupplier pauseMillis, Runnable task) {
    return new Periodic(name, pauseMillis, task).start(pauseMillis.getAsLong());
  }

  /** Like {@link #every}, but without a pause before the first run. */
  public Task nowAndEvery(String name, long pauseMillis, Runnable task) {
    return new Periodic(name, () -> pauseMillis, task).start(0);
  }

  /** Runs a task once, after a delay. */
  public Task after(String name, long delayMillis, Runnable task) {
    return submit(MILLISECONDS.toNanos(delayMillis), () -> run(name, task));
  }

  /** Runs a task after those that are already due. Returns false if it was dropped. */
  public boolean execute(String name, Runnable task) {
    try {
      executor(name).execute(task);
      return true;
    } catch (RejectedExecutionException shutDown) {
      return false;
    }
  }

  /**
   * Returns an executor for the stages of futures. After a shutdown it throws {@link
   * RejectedExecutionException}, because a dropped stage would never complete.
   */
  public Executor executor(String name) {
    return task -> thread.schedule(0, () -> run(name, task));
  }

  /**
   * Cancels periodic tasks. The running task and one-time tasks, even delayed ones, still finish.
   */
  public void shutdown() {
    thread.shutdown();
    periodic.forEach(Periodic::cancel);
  }

  /** Cancels all tasks and interrupts the running one, which closes a file channel that it uses. */
  public void shutdownNow() {
    thread.shutdownNow();
  }

  /** Waits for the last task after a shutdown. Returns false on a timeout. */
  public boolean awaitTermination(Duration timeout) throws InterruptedException {
    return thread.awaitTermination(timeout);
  }

  /** Calls {@link #shutdown} and waits for the last task. */
  @Override
  public void close() {
    shutdown();
    thread.close();
  }

  /** Schedules each run after the previous one. */
  private final class Periodic implements Task {
    private final String name;
    private final LongSupplier pauseMillis;
    private final Runnable task;

    // Guarded by this.
    private Task next = () -> {};
    private boolean cancelled;

    Periodic(String name, LongSupplier pauseMillis, Runnable task) {
      this.name = name;
      this.pauseMillis = pauseMillis;
      this.task = task;
    }

    Task start(long millis) {
      periodic.add(this);
      schedule(millis);
      return this;
    }

    @Override
    public synchronized void cancel() {
      cancelled = true;
      next.cancel();
      periodic.remove(this);
    }

    private synchronized void schedule(long millis) {
      if (!cancelled) {
        next = submit(grid.pauseNanos(millis), this::runOnce);
      }
    }

    private void runOnce() {
      run(name, task);
      schedule(pauseMillis.getAsLong());
    }
  }

  private Task submit(long delayNanos, Runnable task) {
    try {
      return thread.schedule(delayNanos, task);
    } catch (RejectedExecutionException shutDown) {
      return () -> {};
    }
  }

  private void run(String name, Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      if (thread.isShutdown() && failure instanceof Exception) {
        // Expected: the task was interrupted, or what it uses is closing too.
        FatalErrors.raise(failure);
        LOG.debug("background task '{}' failed during shutdown", name, failure);
      } else {
        TaskFailures.report(name, failure);
      }
    }
  }
}
