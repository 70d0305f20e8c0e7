package dev.funes.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Converts a zstd batch whose window exceeds the 8 MiB that readers allow. Levels 20 to 22 declare
 * up to 128 MiB, however small the batch is. RFC 8878 describes the frame header. Thread-safe.
 */
public final class ZstdWindow {
  private static final int NARROW_BYTES = 1 << CompressionCodec.ZSTD_WINDOW_LOG_MAX;
  private static final int WIDE_LOG_MAX = 27;
  private static final int LOG_MIN = 10;
  private static final int MANTISSA_BITS = 3;
  private static final int FRAME_MAGIC = 0xFD2FB528;
  private static final int DESCRIPTOR = RecordBatch.HEADER_BYTES + Integer.BYTES;
  private static final int WINDOW = DESCRIPTOR + 1;
  private static final int SINGLE_SEGMENT_BIT = 0x20;

  /** The descriptor's bits for the lengths of the content size and the dictionary id. */
  private static final int LENGTHS_MASK = 0xC3;

  private static final int FOUR_BYTE_SIZE = 0x80;

  /** Held while a large window is allocated, so that a process has at most one. */
  private static final Object WIDE_DECODER = new Object();

  private ZstdWindow() {}

  /** True if the bytes are one intact batch whose first frame needs {@link #narrow}. */
  public static boolean isWide(ByteBuffer bytes) {
    if (bytes.remaining() < WINDOW + Integer.BYTES
        || (bytes.getShort(bytes.position() + BatchLayout.ATTRIBUTES) & BatchLayout.CODEC_MASK)
            != Compression.ZSTD.id()
        || windowBytes(bytes) <= NARROW_BYTES) {
      return false;
    }
    try {
      RecordBatch batch = RecordBatch.at(bytes, bytes.position());
      return batch.sizeBytes() == bytes.remaining() && batch.crcMatches();
    } catch (InvalidBatchException e) {
      return false; // Validation rejects it by its header.
    }
  }

  /**
   * Returns a copy of a {@linkplain #isWide wide} batch with the same records, which are not
   * validated. Returns null if it would exceed the size, or if the records exceed the limit for an
   * uncompressed batch.
   *
   * @throws InvalidBatchException if the window exceeds 128 MiB, or the frame is corrupt
   */
  public static @Nullable ByteBuffer narrow(ByteBuffer wide, int bytesMax) {
    if (windowBytes(wide) > 1L << WIDE_LOG_MAX) {
      throw new InvalidBatchException(
          "batch.records",
          "the zstd window has %d bytes; the limit is %d"
              .formatted(windowBytes(wide), 1L << WIDE_LOG_MAX));
    }
    if (wide.remaining() > bytesMax) {
      return null;
    }
    ByteBuffer relabeled = relabel(wide);
    if (relabeled != null) {
      return relabeled;
    }
    RecordBatch batch = RecordBatch.at(wide, wide.position());
    synchronized (WIDE_DECODER) {
      try (InputStream in = CompressionCodec.decompressZstd(batch.payload(), WIDE_LOG_MAX)) {
        return Recompression.convert(batch, in, Compression.ZSTD, bytesMax);
      } catch (IOException e) {
        throw new InvalidBatchException("batch.records", "cannot be decompressed: " + e, e);
      }
    }
  }

  /**
   * Changes only the declared window, which keeps the compression ratio. Returns null unless all
   * records fit the smaller one.
   */
  private static @Nullable ByteBuffer relabel(ByteBuffer wide) {
    if ((wide.get(wide.position() + DESCRIPTOR) & SINGLE_SEGMENT_BIT) != 0) {
      return null;
    }
    ByteBuffer copy = ByteBuffer.allocate(wide.remaining()).put(wide.duplicate()).flip();
    copy.put(WINDOW, (byte) ((CompressionCodec.ZSTD_WINDOW_LOG_MAX - LOG_MIN) << MANTISSA_BITS));
    try (InputStream in =
        CompressionCodec.decompress(
            Compression.ZSTD, RecordBatch.at(copy, 0).payload(), NARROW_BYTES)) {
      boolean fits = in.skip(NARROW_BYTES) < NARROW_BYTES && in.read() < 0;
      return fits ? copy.putInt(BatchLayout.CRC, RecordBatch.computeCrc(copy)) : null;
    } catch (IOException e) {
      return null; // The wide decoder reports it if the frame is corrupt.
    }
  }

  /** Returns 0 for a header that cannot declare a large window within the limit. */
  private static long windowBytes(ByteBuffer batch) {
    ByteBuffer bytes = batch.slice().order(ByteOrder.LITTLE_ENDIAN);
    if (bytes.getInt(RecordBatch.HEADER_BYTES) != FRAME_MAGIC) {
      return 0;
    }
    int descriptor = bytes.get(DESCRIPTOR);
    if ((descriptor & SINGLE_SEGMENT_BIT) != 0) { // The content size takes the window's place.
      return (descriptor & LENGTHS_MASK) == FOUR_BYTE_SIZE
          ? Integer.toUnsignedLong(bytes.getInt(WINDOW))
          : 0;
    }
    int window = Byte.toUnsignedInt(bytes.get(WINDOW));
    long base = 1L << (LOG_MIN + (window >> MANTISSA_BITS));
    return base + (base >> MANTISSA_BITS) * (window % (1 << MANTISSA_BITS));
  }
}
