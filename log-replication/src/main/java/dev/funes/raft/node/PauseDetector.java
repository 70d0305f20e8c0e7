package dev.funes.raft.node;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Detects that the whole process was paused, because it was stopped or its machine was frozen.
 * After a minute the cluster has moved on, and the node's connections, leases and timers are stale;
 * a restart is faster and safer than revalidating each of them. One thread polls it regularly.
 */
final class PauseDetector {

  static final long MILLIS_MAX = 60_000;

  private final LongSupplier nanoTime;
  private long lastNanos;

  PauseDetector(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.lastNanos = nanoTime.getAsLong();
  }

  /** Returns the time since the last call if it exceeds {@link #MILLIS_MAX}, otherwise 0. */
  long tooLongMillis() {
    long now = nanoTime.getAsLong();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - lastNanos);
    lastNanos = now;
    return millis > MILLIS_MAX ? millis : 0;
  }
}
