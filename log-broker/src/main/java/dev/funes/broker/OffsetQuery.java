package dev.funes.broker;

/** Asks for the offset at a position in a partition. */
public record OffsetQuery(String topic, int partition, Position position) {
  /** A place in a log. */
  public sealed interface Position {}

  /** The log start offset. */
  public record Earliest() implements Position {}

  /** The end offset. */
  public record Latest() implements Position {}

  /** The first record at or after a time, or else the end offset. */
  public record AtTime(long timestampMillis) implements Position {}

  /** The first record at or after an offset, or else the end offset. */
  public record AtOffset(long offset) implements Position {}

  /**
   * The first record with the largest timestamp, or else the end offset. Never forwarded, because
   * the gRPC API has no such query.
   */
  public record MaxTimestamp() implements Position {}

  public static OffsetQuery earliest(String topic, int partition) {
    return new OffsetQuery(topic, partition, new Earliest());
  }

  public static OffsetQuery latest(String topic, int partition) {
    return new OffsetQuery(topic, partition, new Latest());
  }

  public static OffsetQuery atTime(String topic, int partition, long timestampMillis) {
    return new OffsetQuery(topic, partition, new AtTime(timestampMillis));
  }

  public static OffsetQuery atOffset(String topic, int partition, long offset) {
    return new OffsetQuery(topic, partition, new AtOffset(offset));
  }
}
