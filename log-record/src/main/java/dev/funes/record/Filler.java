package dev.funes.record;

import java.nio.ByteBuffer;

/**
 * A batch without records that covers a range of offsets. It replaces records that compaction
 * removed or that a reader must not see, so that each batch still starts where the last one ended.
 */
public final class Filler {
  public static final int BYTES = RecordBatch.HEADER_BYTES;

  /** The most offsets that one batch of a mirror may cover, with or without records. */
  public static final int MIRRORED_OFFSETS_MAX = 1 << 30;

  private Filler() {}

  /**
   * Returns a filler for the offsets from {@code baseOffset} up to, but not including, {@code
   * nextOffset}.
   *
   * @throws IllegalArgumentException unless the range has 1 to 2^31 - 1 offsets
   */
  public static ByteBuffer of(long baseOffset, long nextOffset, int leaderEpoch) {
    long offsets = nextOffset - baseOffset;
    if (offsets < 1 || offsets > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "a filler cannot cover the offsets from " + baseOffset + " to " + nextOffset);
    }
    ByteBuffer batch =
        ByteBuffer.allocate(BYTES)
            .putLong(BatchLayout.BASE_OFFSET, baseOffset)
            .putInt(BatchLayout.LENGTH, BYTES - BatchLayout.BYTES_BEFORE_LENGTH_COUNTS)
            .putInt(BatchLayout.LEADER_EPOCH, leaderEpoch)
            .put(BatchLayout.MAGIC, BatchLayout.CURRENT_MAGIC)
            .putInt(BatchLayout.LAST_OFFSET_DELTA, (int) offsets - 1)
            .putLong(BatchLayout.BASE_TIMESTAMP, BatchLayout.NONE)
            .putLong(BatchLayout.MAX_TIMESTAMP, BatchLayout.NONE)
            .putLong(BatchLayout.PRODUCER_ID, BatchLayout.NONE)
            .putShort(BatchLayout.PRODUCER_EPOCH, (short) BatchLayout.NONE)
            .putInt(BatchLayout.BASE_SEQUENCE, BatchLayout.NONE);
    return batch.putInt(BatchLayout.CRC, RecordBatch.computeCrc(batch));
  }

  public static boolean is(RecordBatch batch) {
    return batch.recordCount() == 0;
  }
}
