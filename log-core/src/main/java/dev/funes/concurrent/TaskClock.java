package dev.funes.concurrent;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The monotonic time, the timers and the jitter of timeouts and retries. A simulation passes a
 * {@link ManualClock}.
 */
public interface TaskClock {
  /** The JVM's clock. Its tasks share the JDK's timer thread, so they must not block. */
  TaskClock SYSTEM =
      new TaskClock() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public Scheduler.Task schedule(long delayNanos, Runnable task) {
          CompletableFuture<Boolean> isDue = new CompletableFuture<>();
          var _ =
              isDue.thenAccept(due -> {
                if (due) {
                  task.run();
                }
              });
          var _ = isDue.completeOnTimeout(true, delayNanos, TimeUnit.NANOSECONDS);
          return () -> isDue.complete(false);
        }

        @Override
        public int jitter(int bound) {
          return ThreadLocalRandom.current().nextInt(bound);
        }
      };

  /** Like {@link System#nanoTime}. */
  long nanos();

  /** Runs a task once, after the delay. */
  Scheduler.Task schedule(long delayNanos, Runnable task);

  /** Returns a random number from 0 up to, but not including, the bound. */
  int jitter(int bound);

  /** Like {@link CompletableFuture#completeOnTimeout}. */
  default <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, long delayNanos) {
    return unlessDone(future, delayNanos, () -> future.complete(value));
  }

  /** Like {@link CompletableFuture#orTimeout}. */
  default <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long millis) {
    return unlessDone(
        future,
        MILLISECONDS.toNanos(millis),
        () -> future.completeExceptionally(new TimeoutException()));
  }

  private <T> CompletableFuture<T> unlessDone(
      CompletableFuture<T> future, long delayNanos, Runnable task) {
    if (!future.isDone()) {
      Scheduler.Task timer = schedule(delayNanos, task);
      var _ = future.whenComplete((_, _) -> timer.cancel());
    }
    return future;
  }
}
