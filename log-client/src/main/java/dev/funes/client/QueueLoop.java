package dev.funes.client;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The thread of one queue consumer. Tasks that are submitted after it has stopped are dropped. */
final class QueueLoop {
  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(1, this::newThread, new ThreadPoolExecutor.DiscardPolicy());
  private volatile @Nullable Thread thread;

  private Thread newThread(Runnable task) {
    Thread created = ClientThreads.platform("funes-queue-consumer").newThread(task);
    thread = created;
    return created;
  }

  void execute(Runnable task) {
    schedule(task, 0);
  }

  void schedule(Runnable task, long delayMillis) {
    var unused = executor.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
  }

  // The executor would hide the exception in a future that nobody reads.
  private static void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      Thread current = Thread.currentThread();
      current.getUncaughtExceptionHandler().uncaughtException(current, e);
    }
  }

  /** Rejects a call that would wait for this thread on this thread. */
  void requireOtherThread(String method) {
    if (Thread.currentThread().equals(thread)) {
      throw new IllegalStateException(method + " must not be called from a settlement's callback");
    }
  }

  /** Runs a last task, and drops the tasks that are scheduled for later. */
  void stop(Runnable last) {
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    execute(last);
    executor.shutdown();
  }
}
