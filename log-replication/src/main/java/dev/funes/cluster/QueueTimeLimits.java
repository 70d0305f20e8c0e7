package dev.funes.cluster;

import java.time.Duration;

/** The longest delay and lease of a queue, which depend on the {@link FeatureLevel}. */
public final class QueueTimeLimits {
  public static final long DELAY_MILLIS_MAX = Duration.ofDays(365).toMillis();
  public static final long LEASE_MILLIS_MAX = Duration.ofDays(365).toMillis();

  private QueueTimeLimits() {}

  /** An older leader would shorten a longer delay. */
  public static long delayMillisMax(int level) {
    return level >= FeatureLevel.QUEUE_POLICIES ? DELAY_MILLIS_MAX : Duration.ofDays(7).toMillis();
  }

  /**
   * Limits the queue's setting, because an older node could not alter a queue with a longer one. A
   * consumer may ask for {@link #LEASE_MILLIS_MAX} at every level.
   */
  public static long leaseMillisMax(int level) {
    return level >= FeatureLevel.QUEUE_POLICIES
        ? LEASE_MILLIS_MAX
        : Duration.ofHours(12).toMillis();
  }
}
