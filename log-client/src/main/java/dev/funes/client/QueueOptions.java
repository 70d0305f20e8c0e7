package dev.funes.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The options of a {@link QueueConsumer}. Immutable. */
public final class QueueOptions {
  /** The greatest {@link #prefetch}. */
  public static final int PREFETCH_MAX = 10_000;

  /** A prefetch of 16, the queue's lease, no automatic extension and no exclusive use. */
  public static final QueueOptions DEFAULTS = new QueueOptions(16, null, false, false);

  private static final Duration LEASE_MIN = Duration.ofMillis(100);
  private static final Duration LEASE_MAX = Duration.ofHours(12);

  private final int prefetch;
  private final @Nullable Duration lease;
  private final boolean autoExtend;
  private final boolean exclusive;

  private QueueOptions(
      int prefetch, @Nullable Duration lease, boolean autoExtend, boolean exclusive) {
    this.prefetch = prefetch;
    this.lease = lease;
    this.autoExtend = autoExtend;
    this.exclusive = exclusive;
  }

  /**
   * Returns how many records the consumer holds at most: those that wait to be polled, and those
   * whose settlement is not confirmed yet.
   */
  public int prefetch() {
    return prefetch;
  }

  /** Returns how long a lease lasts, or null for the queue's setting. */
  public @Nullable Duration lease() {
    return lease;
  }

  /** Returns whether the consumer extends the lease of each polled record until it is settled. */
  public boolean autoExtend() {
    return autoExtend;
  }

  /** Returns whether the consumer must be the queue's only one. */
  public boolean exclusive() {
    return exclusive;
  }

  /**
   * Returns a copy with the given {@link #prefetch}.
   *
   * @throws IllegalArgumentException unless it is 1 to 10,000
   */
  public QueueOptions withPrefetch(int records) {
    if (records < 1 || records > PREFETCH_MAX) {
      throw new IllegalArgumentException(
          "prefetch: " + records + " is not between 1 and " + PREFETCH_MAX);
    }
    return new QueueOptions(records, lease, autoExtend, exclusive);
  }

  /**
   * Returns a copy with the given {@link #lease}.
   *
   * @throws IllegalArgumentException unless it is 100 ms to 12 hours
   */
  public QueueOptions withLease(Duration duration) {
    return new QueueOptions(prefetch, checkedLease(duration), autoExtend, exclusive);
  }

  /** Returns a copy with the given {@link #autoExtend}. */
  public QueueOptions withAutoExtend(boolean enabled) {
    return new QueueOptions(prefetch, lease, enabled, exclusive);
  }

  /** Returns a copy with the given {@link #exclusive}. */
  public QueueOptions withExclusive(boolean enabled) {
    return new QueueOptions(prefetch, lease, autoExtend, enabled);
  }

  static Duration checkedLease(Duration lease) {
    if (lease.compareTo(LEASE_MIN) < 0 || lease.compareTo(LEASE_MAX) > 0) {
      throw new IllegalArgumentException("lease: must be between 100 ms and 12 hours");
    }
    return lease;
  }

  @Override
  public String toString() {
    return "QueueOptions[prefetch=%d, lease=%s, autoExtend=%s, exclusive=%s]"
        .formatted(prefetch, lease, autoExtend, exclusive);
  }
}
