package dev.funes.record;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Converts a batch to another codec as a stream, so that only the result is held in memory. */
public final class Recompression {
  private static final int STEP_BYTES = 32 << 10;

  private Recompression() {}

  /**
   * Returns a copy of a valid batch with the given codec, or null if it would exceed the size.
   *
   * @throws InvalidBatchException if the records cannot be decompressed
   */
  public static @Nullable ByteBuffer convert(RecordBatch batch, Compression codec, int bytesMax) {
    try (InputStream in =
        CompressionCodec.decompress(
            batch.compression(), batch.payload(), RecordBatch.UNCOMPRESSED_BYTES_MAX)) {
      return convert(batch, in, codec, bytesMax);
    } catch (IOException e) {
      throw new InvalidBatchException("batch.records", "cannot be decompressed: " + e, e);
    }
  }

  /** Also returns null if the records exceed the limit for an uncompressed batch. */
  static @Nullable ByteBuffer convert(
      RecordBatch batch, InputStream in, Compression codec, int bytesMax) throws IOException {
    GrowingBuffer converted = new GrowingBuffer(batch.sizeBytes());
    converted.resize(RecordBatch.HEADER_BYTES);
    long expanded = 0;
    try (OutputStream out = CompressionCodec.compressing(codec, converted)) {
      byte[] step = new byte[STEP_BYTES];
      for (int n = in.read(step); n >= 0 && converted.size() <= bytesMax; n = in.read(step)) {
        expanded += n;
        if (expanded > RecordBatch.UNCOMPRESSED_BYTES_MAX) {
          return null;
        }
        out.write(step, 0, n);
      }
    }
    if (converted.size() > bytesMax) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.wrap(converted.take());
    int attributes = (batch.attributes() & ~BatchLayout.CODEC_MASK) | codec.id();
    bytes
        .put(0, batch.bytes(), 0, RecordBatch.HEADER_BYTES)
        .putInt(BatchLayout.LENGTH, bytes.limit() - BatchLayout.BYTES_BEFORE_LENGTH_COUNTS)
        .putShort(BatchLayout.ATTRIBUTES, (short) attributes);
    return bytes.putInt(BatchLayout.CRC, RecordBatch.computeCrc(bytes));
  }
}
