package dev.funes.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The options of a {@link QueueConsumer}. Immutable. */
public final class QueueOptions {
  /** The greatest {@link #prefetch}. */
  public static final int PREFETCH_MAX = 150_000;

  /** A prefetch of 16, the queue's lease, no automatic extension and no exclusive use. */
  public static final QueueOptions DEFAULTS = new QueueOptions(16, null, false, false, 0, "");

  private static final Duration LEASE_MIN = Duration.ofMillis(100);
  private static final Duration LEASE_MAX = Duration.ofDays(365);

  private final int prefetch;
  private final @Nullable Duration lease;
  private final boolean autoExtend;
  private final boolean exclusive;
  private final int priority;
  private final String selector;

  private QueueOptions(
      int prefetch,
      @Nullable Duration lease,
      boolean autoExtend,
      boolean exclusive,
      int priority,
      String selector) {
    this.selector = selector;
    this.prefetch = prefetch;
    this.lease = lease;
    this.autoExtend = autoExtend;
    this.exclusive = exclusive;
    this.priority = priority;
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
   * Returns the consumer's priority. It receives records only while all consumers with a higher one
   * have used up their prefetch. The default is 0.
   */
  public int priority() {
    return priority;
  }

  /**
   * Returns a copy with the given {@link #prefetch}.
   *
   * @throws IllegalArgumentException unless it is 1 to 150,000
   */
  public QueueOptions withPrefetch(int records) {
    if (records < 1 || records > PREFETCH_MAX) {
      throw new IllegalArgumentException(
          "prefetch: " + records + " is not between 1 and " + PREFETCH_MAX);
    }
    return new QueueOptions(records, lease, autoExtend, exclusive, priority, selector);
  }

  /**
   * Returns a copy with the given {@link #lease}.
   *
   * @throws IllegalArgumentException unless it is 100 ms to 365 days
   */
  public QueueOptions withLease(Duration duration) {
    return new QueueOptions(
        prefetch, checkedLease(duration), autoExtend, exclusive, priority, selector);
  }

  /** Returns a copy with the given {@link #autoExtend}. */
  public QueueOptions withAutoExtend(boolean enabled) {
    return new QueueOptions(prefetch, lease, enabled, exclusive, priority, selector);
  }

  /** Returns a copy with the given {@link #exclusive}. */
  public QueueOptions withExclusive(boolean enabled) {
    return new QueueOptions(prefetch, lease, autoExtend, enabled, priority, selector);
  }

  /** Returns a copy with the given {@link #priority}. */
  public QueueOptions withPriority(int value) {
    return new QueueOptions(prefetch, lease, autoExtend, exclusive, value, selector);
  }

  /**
   * Returns the JMS selector, or an empty string. Records that it does not match stay in the queue
   * for other consumers.
   */
  public String selector() {
    return selector;
  }

  /** Returns a copy with the given {@link #selector}, such as {@code region = 'eu'}. */
  public QueueOptions withSelector(String condition) {
    return new QueueOptions(prefetch, lease, autoExtend, exclusive, priority, condition.strip());
  }

  static Duration checkedLease(Duration lease) {
    if (lease.compareTo(LEASE_MIN) < 0 || lease.compareTo(LEASE_MAX) > 0) {
      throw new IllegalArgumentException("lease: must be between 100 ms and 365 days");
    }
    return lease;
  }

  @Override
  public String toString() {
    return "QueueOptions[prefetch=%d, lease=%s, autoExtend=%s, exclusive=%s, priority=%d]"
        .formatted(prefetch, lease, autoExtend, exclusive, priority);
  }
}
