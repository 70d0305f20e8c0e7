package dev.funes.broker.queue.engine.rows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * The values of passed rows and their totals, which are a stored format. A {@linkplain
 * PassedRow#isBlocked blocked} record has the shorter layout of a waiting row, because backlogs
 * consist of those.
 */
public final class PassedValues {
  /** The taker, and then the value of a range. It follows the layouts of {@link RowValues}. */
  private static final byte LAYOUT_WITH_TAKER = 3;

  private static final int TAKER_BYTES = 1 + Long.BYTES;

  private PassedValues() {}

  public static byte[] of(PassedRow row) {
    UnsettledRange range = row.range();
    if (row.isBlocked()) {
      return RowValues.of(
          new WaitingRow(range.from(), 0, 0, 0, range.key(), false, range.traits()));
    }
    byte[] value = RowValues.of(range);
    return ByteBuffer.allocate(TAKER_BYTES + value.length)
        .put(LAYOUT_WITH_TAKER)
        .putLong(row.taker())
        .put(value)
        .array();
  }

  public static PassedRow row(StoredRows.Entry row) {
    byte[] value = row.value();
    if (value[0] != LAYOUT_WITH_TAKER) {
      return new PassedRow(RowValues.waiting(row).ready(), PassedRow.NO_TAKER);
    }
    return new PassedRow(
        RowValues.range(
            RowKeys.offset(row.key()) + 1, Arrays.copyOfRange(value, TAKER_BYTES, value.length)),
        ByteBuffer.wrap(value).getLong(1));
  }

  /** The counts by level run to the end of the value. */
  @SuppressWarnings("ByteBufferBackingArray") // The writer allocates the buffer.
  public static byte[] of(PassedTotals totals) {
    ByteBuffer out =
        RowValues.writer(6 * Long.BYTES + totals.readyByLevel().size() * (1 + Long.BYTES))
            .putLong(totals.ready())
            .putLong(totals.readyBytes())
            .putLong(totals.rows())
            .putLong(totals.delayed())
            .putLong(totals.keyedUnleased())
            .putLong(totals.keyedLeased());
    new TreeMap<>(totals.readyByLevel())
        .forEach((level, count) -> out.put(level.byteValue()).putLong(count));
    return out.array();
  }

  /** Also reads the short form, which ends after the ready records and their size. */
  public static PassedTotals totals(byte[] value) {
    ByteBuffer in = RowValues.reader(value);
    long ready = in.getLong();
    long bytes = in.getLong();
    return in.hasRemaining()
        ? new PassedTotals(
            ready, bytes, in.getLong(), in.getLong(), in.getLong(), in.getLong(), levels(in))
        : PassedTotals.blocked(ready, bytes);
  }

  public static byte[] ofCount(int leases) {
    return RowValues.writer(Integer.BYTES).putInt(leases).array();
  }

  public static int count(byte[] value) {
    return RowValues.reader(value).getInt();
  }

  private static Map<Integer, Long> levels(ByteBuffer in) {
    Map<Integer, Long> levels = new TreeMap<>();
    while (in.hasRemaining()) {
      levels.put(Byte.toUnsignedInt(in.get()), in.getLong());
    }
    return Map.copyOf(levels);
  }
}
