package dev.funes.client;

/** A position in a partition, which the cluster resolves to an offset. */
public sealed interface LogPosition {
  /** The log start offset: that of the oldest retained record. */
  record Start() implements LogPosition {}

  /**
   * The end offset: the next offset to be written. With {@link Isolation#READ_COMMITTED}, a lookup
   * returns the stable offset instead, which is lower while a transaction is open.
   */
  record End() implements LogPosition {}

  /**
   * The first record with a timestamp at or after the given one, or the end if there is none.
   *
   * @param millis the timestamp in epoch milliseconds
   */
  record Timestamp(long millis) implements LogPosition {}

  /** The first record at or after an offset, or the end if there is none. */
  record At(long offset) implements LogPosition {}
}
