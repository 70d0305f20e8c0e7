package dev.funes.broker.queue.engine;

import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.concurrent.Scheduler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link QueueRunner} its turns on a thread pool: one at a time, and another if it was
 * woken meanwhile. A turn lasts until {@link #end}, which may come later and from another thread.
 * Thread-safe.
 */
final class QueueTurnScheduler {
  /** Limits how long the timer keeps the runner of a deleted queue in memory. */
  private static final long SLEEP_MILLIS_MAX = 120_000;

  private final Scheduler timer;
  private final Runnable begin;

  // Guarded by this.
  private boolean busy;
  private boolean wanted;
  private int deferrals;
  private Scheduler.@Nullable Task alarm;
  private long alarmNanos;

  /** The action starts a turn, and must not block. */
  QueueTurnScheduler(Scheduler timer, Runnable begin) {
    this.timer = timer;
    this.begin = begin;
  }

  void wake() {
    synchronized (this) {
      wanted = busy || deferrals > 0;
      if (wanted) {
        return;
      }
      busy = true;
    }
    begin.run();
  }

  /** Starts a turn on the caller's thread, even a deferred one. Returns false during another. */
  synchronized boolean tryBegin() {
    if (busy) {
      return false;
    }
    busy = true;
    wanted = false;
    return true;
  }

  synchronized boolean isIdle() {
    return !busy;
  }

  /** Starts no turn on the thread pool until the matching {@link #resume}. */
  synchronized void defer() {
    deferrals++;
  }

  void resume() {
    synchronized (this) {
      if (--deferrals > 0 || busy || !wanted) {
        return;
      }
    }
    wake();
  }

  /**
   * Ends a turn, unless the next one is due at once.
   *
   * @param wakeMillis when the next turn is due, or {@link QueueStep#NO_WAKE}
   * @return true if the caller must take the next turn
   */
  synchronized boolean end(long wakeMillis) {
    boolean due = wanted || wakeMillis <= 0;
    busy = due && deferrals == 0;
    wanted = due && !busy;
    if (!due && wakeMillis != QueueStep.NO_WAKE) {
      setAlarm(Math.min(wakeMillis, SLEEP_MILLIS_MAX));
    }
    return busy;
  }

  /** Keeps an earlier alarm, so that a busy queue rarely touches the timer. */
  private void setAlarm(long millis) {
    long nanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    if (alarm != null && alarmNanos - nanos <= 0) {
      return;
    }
    if (alarm != null) {
      alarm.cancel();
    }
    alarm = timer.after("wake a queue", millis, this::ring);
    alarmNanos = nanos;
  }

  private void ring() {
    synchronized (this) {
      alarm = null;
    }
    wake();
  }
}
