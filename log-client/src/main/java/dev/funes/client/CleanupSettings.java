package dev.funes.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A topic's cleanup policy and compaction settings. A null value selects the default when a topic
 * is created, and leaves the setting unchanged when it is altered. The cluster validates the
 * ranges. Immutable.
 */
public final class CleanupSettings {
  /** Settings in which every value is null. */
  public static final CleanupSettings DEFAULTS = new CleanupSettings(null, null, null, null, null);

  private final @Nullable CleanupPolicy policy;
  private final @Nullable Long tombstoneRetentionMillis;
  private final @Nullable Long minLagMillis;
  private final @Nullable Long maxLagMillis;
  private final @Nullable Double minDirtyRatio;

  CleanupSettings(
      @Nullable CleanupPolicy policy,
      @Nullable Long tombstoneRetentionMillis,
      @Nullable Long minLagMillis,
      @Nullable Long maxLagMillis,
      @Nullable Double minDirtyRatio) {
    this.policy = policy;
    this.tombstoneRetentionMillis = tombstoneRetentionMillis;
    this.minLagMillis = minLagMillis;
    this.maxLagMillis = maxLagMillis;
    this.minDirtyRatio = minDirtyRatio;
  }

  /** Returns settings that give only the policy. */
  public static CleanupSettings of(CleanupPolicy policy) {
    return DEFAULTS.withPolicy(policy);
  }

  /** Returns the policy ({@code cleanup.policy}). The default is {@link CleanupPolicy#DELETE}. */
  public @Nullable CleanupPolicy policy() {
    return policy;
  }

  /**
   * Returns how long a tombstone is kept after the first compaction that reached it ({@code
   * delete.retention.ms}). The default is 1 day.
   */
  public @Nullable Long tombstoneRetentionMillis() {
    return tombstoneRetentionMillis;
  }

  /**
   * Returns how long after its append a record is safe from compaction ({@code
   * min.compaction.lag.ms}). The default is 0.
   */
  public @Nullable Long minCompactionLagMillis() {
    return minLagMillis;
  }

  /**
   * Returns the age of an uncompacted record at which a partition is compacted, whatever its dirty
   * ratio ({@code max.compaction.lag.ms}). The default is -1, for no limit.
   */
  public @Nullable Long maxCompactionLagMillis() {
    return maxLagMillis;
  }

  /**
   * Returns the share of a partition's bytes that must be uncompacted for compaction to start, from
   * 0 to 1 ({@code min.cleanable.dirty.ratio}). The default is 0.5.
   */
  public @Nullable Double minDirtyRatio() {
    return minDirtyRatio;
  }

  /** Returns a copy with the given {@link #policy}. */
  public CleanupSettings withPolicy(CleanupPolicy other) {
    return new CleanupSettings(
        Objects.requireNonNull(other, "policy"),
        tombstoneRetentionMillis,
        minLagMillis,
        maxLagMillis,
        minDirtyRatio);
  }

  /** Returns a copy with the given {@link #tombstoneRetentionMillis}. */
  public CleanupSettings withTombstoneRetentionMillis(long millis) {
    return new CleanupSettings(policy, millis, minLagMillis, maxLagMillis, minDirtyRatio);
  }

  /** Returns a copy with the given {@link #minCompactionLagMillis}. */
  public CleanupSettings withMinCompactionLagMillis(long millis) {
    return new CleanupSettings(
        policy, tombstoneRetentionMillis, millis, maxLagMillis, minDirtyRatio);
  }

  /** Returns a copy with the given {@link #maxCompactionLagMillis}. */
  public CleanupSettings withMaxCompactionLagMillis(long millis) {
    return new CleanupSettings(
        policy, tombstoneRetentionMillis, minLagMillis, millis, minDirtyRatio);
  }

  /** Returns a copy with the given {@link #minDirtyRatio}. */
  public CleanupSettings withMinDirtyRatio(double ratio) {
    return new CleanupSettings(policy, tombstoneRetentionMillis, minLagMillis, maxLagMillis, ratio);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CleanupSettings that
        && policy == that.policy
        && Objects.equals(tombstoneRetentionMillis, that.tombstoneRetentionMillis)
        && Objects.equals(minLagMillis, that.minLagMillis)
        && Objects.equals(maxLagMillis, that.maxLagMillis)
        && Objects.equals(minDirtyRatio, that.minDirtyRatio);
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        policy, tombstoneRetentionMillis, minLagMillis, maxLagMillis, minDirtyRatio);
  }

  @Override
  public String toString() {
    return ("CleanupSettings[policy=%s, tombstoneRetentionMillis=%s, minCompactionLagMillis=%s,"
            + " maxCompactionLagMillis=%s, minDirtyRatio=%s]")
        .formatted(policy, tombstoneRetentionMillis, minLagMillis, maxLagMillis, minDirtyRatio);
  }
}
