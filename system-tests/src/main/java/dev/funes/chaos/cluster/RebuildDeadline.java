package dev.funes.chaos.cluster;

import dev.funes.client.ClusterDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Ends a wait for a recovery or a replica move when it stops making {@linkplain RebuildProgress
 * progress}. A slow machine may take as long as it needs. Not thread-safe.
 */
final class RebuildDeadline {
  /** Allows for a node's start and crash recovery, during which it reports nothing. */
  static final Duration STALL_MAX = Duration.ofMinutes(3);

  /** Ends a run in which a replica advances, but never faster than its leader. */
  static final Duration TOTAL_MAX = Duration.ofHours(1);

  private final RebuildProgress progress = new RebuildProgress();
  private final LongSupplier nanoTime;
  private final long beganNanos;
  private long advancedNanos;

  RebuildDeadline(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    beganNanos = nanoTime.getAsLong();
    advancedNanos = beganNanos;
  }

  void observe(ClusterDescription cluster) {
    long now = nanoTime.getAsLong();
    if (progress.advanced(cluster, now)) {
      advancedNanos = now;
    }
  }

  Duration waited() {
    return Duration.ofNanos(nanoTime.getAsLong() - beganNanos);
  }

  /**
   * @param awaited what the caller waits for
   * @param problem why that is not so yet
   * @throws IOException if the wait is over
   */
  void check(String awaited, String problem) throws IOException {
    boolean stalled = nanoTime.getAsLong() - advancedNanos >= STALL_MAX.toNanos();
    if (stalled || waited().compareTo(TOTAL_MAX) >= 0) {
      throw new IOException(
          "waited %d s for %s, %s: %s"
              .formatted(
                  waited().toSeconds(),
                  awaited,
                  stalled
                      ? "the last %d s without progress".formatted(STALL_MAX.toSeconds())
                      : "which advances but does not end",
                  problem));
    }
  }
}
