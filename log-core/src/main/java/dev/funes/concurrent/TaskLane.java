package dev.funes.concurrent;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs the tasks of a {@link Scheduler}, one at a time. */
sealed interface TaskLane {
  /** Throws {@link RejectedExecutionException} after a shutdown. */
  Scheduler.Task schedule(long delayNanos, Runnable task);

  boolean isShutdown();

  void shutdown();

  void shutdownNow();

  boolean awaitTermination(Duration timeout) throws InterruptedException;

  /** Waits for the last task after a shutdown, even if the caller is interrupted. */
  void close();

  /** One daemon thread. Thread-safe. */
  final class OfThread implements TaskLane {
    private final ScheduledThreadPoolExecutor thread;

    OfThread(String name) {
      thread =
          new ScheduledThreadPoolExecutor(1, Thread.ofPlatform().daemon().name(name).factory());
      thread.setRemoveOnCancelPolicy(true);
    }

    @Override
    public Scheduler.Task schedule(long delayNanos, Runnable task) {
      Future<?> future = thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
      return () -> future.cancel(false);
    }

    @Override
    public boolean isShutdown() {
      return thread.isShutdown();
    }

    @Override
    public void shutdown() {
      thread.shutdown();
    }

    @Override
    public void shutdownNow() {
      thread.shutdownNow();
    }

    @Override
    public boolean awaitTermination(Duration timeout) throws InterruptedException {
      return thread.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
      thread.close();
    }
  }

  /** The thread that advances a manual clock. It never waits, because no time would pass. */
  final class OfClock implements TaskLane {
    private final ManualClock clock;
    private boolean shutDown;
    private boolean cancelled;

    OfClock(ManualClock clock) {
      this.clock = clock;
    }

    @Override
    public Scheduler.Task schedule(long delayNanos, Runnable task) {
      if (shutDown) {
        throw new RejectedExecutionException("the scheduler has shut down");
      }
      return clock.schedule(
          delayNanos,
          () -> {
            if (!cancelled) {
              task.run();
            }
          });
    }

    @Override
    public boolean isShutdown() {
      return shutDown;
    }

    @Override
    public void shutdown() {
      shutDown = true;
    }

    @Override
    public void shutdownNow() {
      shutDown = true;
      cancelled = true;
    }

    @Override
    public boolean awaitTermination(Duration timeout) {
      return shutDown;
    }

    @Override
    public void close() {}
  }
}
