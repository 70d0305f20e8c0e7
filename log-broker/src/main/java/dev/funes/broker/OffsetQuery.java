package dev.funes.broker;

/**
 * Asks for the offset at a position in a partition.
 *
 * @param isolation applies to the positions that search for a record. With {@link
 *     Isolation#READ_COMMITTED}, they skip aborted records, and the stable offset takes the place
 *     of the end offset
 */
public record OffsetQuery(String topic, int partition, Position position, Isolation isolation) {
  /** Reads uncommitted. */
  public OffsetQuery(String topic, int partition, Position position) {
    this(topic, partition, position, Isolation.READ_UNCOMMITTED);
  }

  /** A place in a log. */
  public sealed interface Position {}

  /** The log start offset. */
  public record Earliest() implements Position {}

  /** The end offset. */
  public record Latest() implements Position {}

  /** The first offset of the oldest open transaction, or else the end offset. */
  public record Stable() implements Position {}

  /** The first record at or after a time, or else the end offset. */
  public record AtTime(long timestampMillis) implements Position {}

  /** The first record at or after an offset, or else the end offset. */
  public record AtOffset(long offset) implements Position {}

  /** Like {@link AtOffset}, and counts the records from there up to {@code until} or the end. */
  public record Unread(long offset, long until) implements Position {}

  /**
   * The offset that lies this many records after another, or before it if the number is negative,
   * but not outside the log. The result has a timestamp only if a record has exactly that offset.
   *
   * @param offset 0 or more
   */
  public record Shift(long offset, long records) implements Position {
    /** The result in an unlimited log without gaps. */
    public long withoutGaps() {
      return records > Long.MAX_VALUE - offset ? Long.MAX_VALUE : Math.max(0, offset + records);
    }
  }

  /** A position that is never forwarded, because the gRPC API has no such query. */
  public sealed interface LocalOnly extends Position {}

  /** The first record with the largest timestamp, or else the end offset. */
  public record MaxTimestamp() implements LocalOnly {}

  /** The first offset on the leader's disk. */
  public record EarliestLocal() implements LocalOnly {}

  /** The offset after the segments in the object store; 0 if there are none. */
  public record TierEnd() implements LocalOnly {}

  /** The first offset that is yet to be uploaded; -1 if the topic is not tiered. */
  public record EarliestPendingUpload() implements LocalOnly {}

  public static OffsetQuery earliest(String topic, int partition) {
    return new OffsetQuery(topic, partition, new Earliest());
  }

  public static OffsetQuery latest(String topic, int partition) {
    return new OffsetQuery(topic, partition, new Latest());
  }

  public static OffsetQuery stable(String topic, int partition) {
    return new OffsetQuery(topic, partition, new Stable(), Isolation.READ_COMMITTED);
  }

  /** The offset at which a reader with this isolation stops. */
  public static OffsetQuery end(String topic, int partition, Isolation isolation) {
    return isolation == Isolation.READ_COMMITTED
        ? stable(topic, partition)
        : latest(topic, partition);
  }

  /** The committed records that a consumer at this offset has yet to read before another. */
  public static OffsetQuery unread(String topic, int partition, long offset, long until) {
    return new OffsetQuery(topic, partition, new Unread(offset, until), Isolation.READ_COMMITTED);
  }

  public static OffsetQuery shift(String topic, int partition, long offset, long records) {
    return new OffsetQuery(topic, partition, new Shift(offset, records));
  }

  public OffsetQuery with(Isolation other) {
    return new OffsetQuery(topic, partition, position, other);
  }

  public static OffsetQuery atTime(String topic, int partition, long timestampMillis) {
    return new OffsetQuery(topic, partition, new AtTime(timestampMillis));
  }

  public static OffsetQuery atOffset(String topic, int partition, long offset) {
    return new OffsetQuery(topic, partition, new AtOffset(offset));
  }
}
