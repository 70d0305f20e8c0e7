package dev.funes.raft.ratis;

import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the request timeouts for one follower, which all have the same duration. Ratis keeps each
 * timeout until it expires, even after the response, and wakes a thread for it (docs/adr/0011).
 * This class drops the timeouts of requests with entries once none is in flight, and sets a timer
 * only for the oldest. Thread-safe.
 */
final class AppendTimeouts implements TimeoutExecutor {

  private static final Logger LOG = LoggerFactory.getLogger(AppendTimeouts.class);

  private record Timeout(long dueNanos, CheckedRunnable<?> task) {}

  private final TimeoutExecutor timer;
  private final LongSupplier nanos;
  private final Queue<Timeout> waiting = new ArrayDeque<>();
  private boolean timerSet;
  private boolean nextHasEntries;

  AppendTimeouts(TimeoutExecutor timer, LongSupplier nanos) {
    this.timer = timer;
    this.nanos = nanos;
  }

  /** Replaces the timer of an appender that has not started yet. */
  static AppendTimeouts of(GrpcLogAppender appender) {
    AppendTimeouts timeouts = new AppendTimeouts(TimeoutExecutor.getInstance(), System::nanoTime);
    try {
      Field field = GrpcLogAppender.class.getDeclaredField("scheduler");
      field.setAccessible(true);
      field.set(appender, timeouts);
      return timeouts;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("expected the GrpcLogAppender of Ratis 3.3.1", e);
    }
  }

  /**
   * Describes the request to which the next timeout belongs.
   *
   * @param noneInFlight true if no earlier request with entries is in flight
   */
  synchronized void sending(boolean hasEntries, boolean noneInFlight) {
    nextHasEntries = hasEntries;
    if (noneInFlight) {
      waiting.clear();
    }
  }

  @Override
  public synchronized <T extends Throwable> void onTimeout(
      TimeDuration timeout, CheckedRunnable<T> task, Consumer<T> onFailure) {
    if (!nextHasEntries) {
      timer.onTimeout(timeout, task, onFailure);
      return;
    }
    waiting.add(new Timeout(nanos.getAsLong() + timeout.toLong(TimeUnit.NANOSECONDS), task));
    if (!timerSet) {
      scheduleOldest();
    }
  }

  private synchronized void scheduleOldest() {
    Timeout oldest = waiting.peek();
    timerSet = oldest != null;
    if (oldest != null) {
      long millis = Math.ceilDiv(Math.max(0, oldest.dueNanos - nanos.getAsLong()), 1_000_000);
      TimeDuration left = TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
      timer.onTimeout(left, this::runDue, LOG, () -> "failed to process AppendEntries timeouts");
    }
  }

  private void runDue() throws Throwable {
    try {
      for (Timeout due = takeDue(); due != null; due = takeDue()) {
        due.task.run();
      }
    } finally {
      scheduleOldest();
    }
  }

  private synchronized @Nullable Timeout takeDue() {
    Timeout oldest = waiting.peek();
    return oldest != null && oldest.dueNanos - nanos.getAsLong() <= 0 ? waiting.remove() : null;
  }

  @Override
  public synchronized int getTaskCount() {
    return waiting.size();
  }
}
