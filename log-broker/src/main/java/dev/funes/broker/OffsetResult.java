package dev.funes.broker;

import java.util.OptionalInt;
import java.util.OptionalLong;

/** The outcome of an {@link OffsetQuery}. */
public sealed interface OffsetResult {
  /** Returns the offset; throws {@link BrokerException} if the lookup failed. */
  long offset();

  /**
   * The lookup succeeded.
   *
   * @param timestampMillis of the record at the offset, if the lookup read one
   * @param records the count for {@link OffsetQuery.Unread}, or an upper bound if counting would be
   *     too expensive. Absent for other positions
   * @param leaderEpoch of the record that a search by time found on this node; otherwise absent
   */
  record Found(
      long offset, OptionalLong timestampMillis, OptionalLong records, OptionalInt leaderEpoch)
      implements OffsetResult {
    public Found(long offset, OptionalLong timestampMillis, OptionalLong records) {
      this(offset, timestampMillis, records, OptionalInt.empty());
    }

    public Found(long offset, OptionalLong timestampMillis) {
      this(offset, timestampMillis, OptionalLong.empty());
    }

    public Found(long offset) {
      this(offset, OptionalLong.empty());
    }
  }

  /** The lookup failed for this partition. */
  record Failed(BrokerError error) implements OffsetResult {
    @Override
    public long offset() {
      throw new BrokerException(error);
    }
  }
}
