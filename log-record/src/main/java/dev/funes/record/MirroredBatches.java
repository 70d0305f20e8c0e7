package dev.funes.record;

import java.nio.ByteBuffer;

/** Prepares stored batches for a mirror, without decompressing them. */
public final class MirroredBatches {
  /** The most batches in one append to a mirror. */
  public static final int PER_APPEND_MAX = 4_096;

  /** The append time of a batch whose age is not known. A mirror then uses the current time. */
  public static final long UNKNOWN_TIME = -1;

  /**
   * A tagged field of Kafka's Fetch. If a request has it, a node adds it to each partition with
   * batches: the time of the last append to their segment, as a 64-bit number.
   */
  public static final int APPEND_TIME_TAG = 18_005;

  private MirroredBatches() {}

  /**
   * Returns a copy without the producer, the transaction and Kafka's delete horizon. It ends at the
   * last record, whereas Kafka's compaction keeps the former end of a batch.
   *
   * @param batch one with records and a verified checksum
   */
  public static RecordBatch copyOf(RecordBatch batch, long lastRecordOffset) {
    int attributes = batch.attributes() & (BatchLayout.CODEC_MASK | BatchLayout.APPEND_TIME_BIT);
    ByteBuffer copy =
        ByteBuffer.allocate(batch.sizeBytes())
            .put(batch.bytes())
            .flip()
            .putShort(BatchLayout.ATTRIBUTES, (short) attributes)
            .putInt(BatchLayout.LAST_OFFSET_DELTA, (int) (lastRecordOffset - batch.baseOffset()))
            .putLong(BatchLayout.PRODUCER_ID, BatchLayout.NONE)
            .putShort(BatchLayout.PRODUCER_EPOCH, (short) BatchLayout.NONE)
            .putInt(BatchLayout.BASE_SEQUENCE, BatchLayout.NONE);
    return RecordBatch.at(copy.putInt(BatchLayout.CRC, RecordBatch.computeCrc(copy)), 0);
  }
}
