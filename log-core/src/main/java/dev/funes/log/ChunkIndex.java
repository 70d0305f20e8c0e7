package dev.funes.log;

import java.nio.ByteBuffer;

/**
 * Divides a segment into chunks, the runs of whole batches in which it is read from an object
 * store. Each entry is {@code [baseOffset:i64][position:i32][maxTimestamp:i64]}, and a last one
 * marks the end. Immutable.
 */
public final class ChunkIndex {
  /** Only a chunk of one batch is larger. */
  public static final int CHUNK_BYTES = 1 << 20;

  private static final int ENTRY_BYTES = 20;
  private static final int POSITION = 8;
  private static final int MAX_TIMESTAMP = 12;

  private final ByteBuffer entries;

  /** Throws IllegalArgumentException unless the bytes have the size of an index. */
  public ChunkIndex(byte[] encoded) {
    if (encoded.length < 2 * ENTRY_BYTES || encoded.length % ENTRY_BYTES != 0) {
      throw new IllegalArgumentException("an index cannot have " + encoded.length + " bytes");
    }
    this.entries = ByteBuffer.wrap(encoded.clone());
  }

  static byte[] entry(long baseOffset, int position, long maxTimestampMillis) {
    return ByteBuffer.allocate(ENTRY_BYTES)
        .putLong(baseOffset)
        .putInt(position)
        .putLong(maxTimestampMillis)
        .array();
  }

  public byte[] encode() {
    return entries.array().clone();
  }

  public int count() {
    return entries.capacity() / ENTRY_BYTES - 1;
  }

  /** The chunk that holds an offset of the segment. */
  public int chunkOf(long offset) {
    int low = 0;
    int high = count() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (baseOffset(middle) <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  public long baseOffset(int chunk) {
    return entries.getLong(chunk * ENTRY_BYTES);
  }

  public int position(int chunk) {
    return entries.getInt(chunk * ENTRY_BYTES + POSITION);
  }

  public int sizeBytes(int chunk) {
    return position(chunk + 1) - position(chunk);
  }

  public long maxTimestampMillis(int chunk) {
    return entries.getLong(chunk * ENTRY_BYTES + MAX_TIMESTAMP);
  }
}
