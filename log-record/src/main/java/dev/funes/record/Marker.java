package dev.funes.record;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The batch that ends a transaction in one partition. It is Kafka's control batch: one record whose
 * key says whether the transaction was committed or aborted.
 */
public final class Marker {
  /** The size of every marker. */
  public static final int BYTES = RecordBatch.HEADER_BYTES + 17;

  private static final short VERSION = 0;
  private static final short ABORT = 0;
  private static final short COMMIT = 1;
  private static final int KEY_BYTES = 2 * Short.BYTES;

  /** A version and a coordinator epoch, both 0. Slots fence old coordinators instead. */
  private static final int VALUE_BYTES = Short.BYTES + Integer.BYTES;

  private Marker() {}

  /** Returns a marker with base offset 0 and leader epoch -1. */
  public static ByteBuffer of(long producerId, short epoch, boolean commit, long timestampMillis) {
    byte[] key =
        ByteBuffer.allocate(KEY_BYTES).putShort(VERSION).putShort(commit ? COMMIT : ABORT).array();
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, BYTES);
    builder.append(Math.max(0, timestampMillis), key, new byte[VALUE_BYTES], List.of());
    ByteBuffer batch =
        builder
            .build()
            .putShort(
                BatchLayout.ATTRIBUTES,
                (short) (BatchLayout.TRANSACTIONAL_BIT | BatchLayout.CONTROL_BIT))
            .putLong(BatchLayout.PRODUCER_ID, producerId)
            .putShort(BatchLayout.PRODUCER_EPOCH, epoch);
    return batch.putInt(BatchLayout.CRC, RecordBatch.computeCrc(batch));
  }

  /**
   * Returns a marker that belongs to no producer. Kafka clients skip it, and continue after its
   * offset.
   */
  public static ByteBuffer placeholder(long offset) {
    return of(BatchLayout.NONE, (short) BatchLayout.NONE, true, 0)
        .putLong(BatchLayout.BASE_OFFSET, offset);
  }

  /**
   * Returns a placeholder whose batch also covers the offsets before {@code nextOffset}, or as many
   * as it can.
   */
  public static ByteBuffer placeholder(long offset, long nextOffset) {
    int offsets = (int) Math.max(1, Math.min(nextOffset - offset, Integer.MAX_VALUE));
    ByteBuffer batch = placeholder(offset).putInt(BatchLayout.LAST_OFFSET_DELTA, offsets - 1);
    return batch.putInt(BatchLayout.CRC, RecordBatch.computeCrc(batch));
  }

  /**
   * Returns true if a control batch commits its transaction, and false if it aborts it.
   *
   * @throws InvalidBatchException if the batch is corrupt or is not a marker
   */
  public static boolean commits(RecordBatch marker) {
    List<LogRecord> records = marker.isControl() ? marker.records(BYTES) : List.of();
    byte[] key = records.size() == 1 ? records.get(0).key() : null;
    if (key == null || key.length != KEY_BYTES) {
      throw new InvalidBatchException("batch.attributes", "expected a transaction marker");
    }
    return ByteBuffer.wrap(key).getShort(Short.BYTES) == COMMIT;
  }
}
