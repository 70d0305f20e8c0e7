package dev.funes.broker.queue.engine;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives one shard its turns on a thread pool: one at a time, and another if it was woken meanwhile.
 * A turn lasts until {@link #end}, which may come later and from another thread. Thread-safe.
 */
final class QueueTurnScheduler {
  /** Deadlines follow the wall clock, which can jump. */
  private static final long SLEEP_MILLIS_MAX = 10_000;

  private final ScheduledExecutorService timer;
  private final Runnable begin;

  // Guarded by this.
  private boolean busy;
  private boolean wanted;
  private @Nullable ScheduledFuture<?> alarm;
  private long alarmNanos;

  /** The action starts a turn, and must not block. */
  QueueTurnScheduler(ScheduledExecutorService timer, Runnable begin) {
    this.timer = timer;
    this.begin = begin;
  }

  void wake() {
    synchronized (this) {
      wanted = busy;
      if (busy) {
        return;
      }
      busy = true;
    }
    begin.run();
  }

  /**
   * Ends a turn, unless the next one is due at once.
   *
   * @param wakeMillis when the next turn is due, or {@link QueueStep#NO_WAKE}
   * @return true if the caller must take the next turn
   */
  synchronized boolean end(long wakeMillis) {
    busy = wanted || wakeMillis <= 0;
    wanted = false;
    if (!busy && wakeMillis != QueueStep.NO_WAKE) {
      setAlarm(Math.min(wakeMillis, SLEEP_MILLIS_MAX));
    }
    return busy;
  }

  /** An earlier alarm stays, so a busy shard rarely touches the timer. */
  private void setAlarm(long millis) {
    long nanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    if (alarm != null && alarmNanos - nanos <= 0) {
      return;
    }
    if (alarm != null) {
      alarm.cancel(false);
    }
    try {
      alarm = timer.schedule(this::ring, millis, TimeUnit.MILLISECONDS);
      alarmNanos = nanos;
    } catch (RejectedExecutionException e) {
      alarm = null; // The engine has closed.
    }
  }

  private void ring() {
    synchronized (this) {
      alarm = null;
    }
    wake();
  }
}
