package dev.funes.record;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Reads a batch's uncompressed records sequentially through a small window that the codec refills.
 * The window is an array, because parsing byte by byte is a node's main cost for batches of small
 * records. Not thread-safe.
 */
final class RecordInput implements AutoCloseable {
  private static final int WINDOW_BYTES = 4 * 1024;

  private final ByteBuffer payload;
  private final InputStream source;

  /** The payload size of an uncompressed batch; otherwise the decompression limit. */
  private final int bytesMax;

  private final boolean isCompressed;
  private final byte[] window;
  private int position;
  private int limit;

  /** The total bytes read from the source. */
  private long filledBytes;

  private RecordInput(ByteBuffer payload, InputStream source, int bytesMax, boolean isCompressed) {
    this.payload = payload;
    this.source = source;
    this.bytesMax = bytesMax;
    this.isCompressed = isCompressed;
    this.window = new byte[Math.min(WINDOW_BYTES, bytesMax)];
  }

  static RecordInput open(RecordBatch batch, int bytesMax) {
    Compression compression = batch.compression();
    ByteBuffer payload = batch.payload();
    int bound = bytesMax;
    if (compression == Compression.NONE) {
      checkLimit(payload.remaining(), bytesMax);
      bound = payload.remaining();
    }
    try {
      return new RecordInput(
          payload,
          CompressionCodec.decompress(compression, payload.duplicate(), bytesMax),
          bound,
          compression != Compression.NONE);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      throw corrupt(payload, e);
    }
  }

  long consumedBytes() {
    return filledBytes - limit + position;
  }

  byte read() {
    if (position == limit && !refill()) {
      throw truncated();
    }
    return window[position++];
  }

  int varint() {
    int value = 0;
    for (int shift = 0; shift < 28; shift += 7) {
      byte next = read();
      value |= (next & 0x7f) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    byte last = read();
    if ((last & 0xf0) != 0) {
      throw new InvalidBatchException("batch.records", "a varint exceeds 32 bits");
    }
    value |= last << 28;
    return (value >>> 1) ^ -(value & 1);
  }

  long varlong() {
    long value = 0;
    for (int shift = 0; shift < 63; shift += 7) {
      byte next = read();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    byte last = read();
    if ((last & 0xfe) != 0) {
      throw new InvalidBatchException("batch.records", "a varlong exceeds 64 bits");
    }
    value |= (long) last << 63;
    return (value >>> 1) ^ -(value & 1);
  }

  /** Rejects a length that exceeds the remaining bytes, before memory is allocated for it. */
  void requireRemaining(int length, String field) {
    long available = bytesMax - consumedBytes();
    if (length > available) {
      throw isCompressed
          ? InvalidBatchException.expandsBeyond(bytesMax)
          : new InvalidBatchException(
              field, "expected at most " + available + " more bytes, was " + length);
    }
  }

  void skip(int count) {
    int left = count;
    while (left > limit - position) {
      left -= limit - position;
      if (!refill()) {
        throw truncated();
      }
    }
    position += left;
  }

  byte[] bytes(int count) {
    byte[] copy = new byte[count];
    int done = Math.min(count, limit - position);
    System.arraycopy(window, position, copy, 0, done);
    position += done;
    if (done < count && fill(copy, done, count - done) < count - done) {
      throw truncated();
    }
    return copy;
  }

  void expectEnd() {
    if (position < limit || refill()) {
      throw new InvalidBatchException("batch.records", "unexpected bytes after the last record");
    }
  }

  private boolean refill() {
    position = 0;
    limit = 0;
    limit = fill(window, 0, window.length);
    return limit > 0;
  }

  /** Returns the number of bytes read, which is less than requested only at the end. */
  private int fill(byte[] target, int offset, int length) {
    int count;
    try {
      count = source.readNBytes(target, offset, length);
    } catch (IOException | RuntimeException | StackOverflowError e) {
      // The gzip stream of the JDK overflows the stack on many empty members.
      throw corrupt(payload, e);
    }
    filledBytes += count;
    checkLimit(filledBytes, bytesMax);
    return count;
  }

  private static void checkLimit(long bytes, int bytesMax) {
    if (bytes > bytesMax) {
      throw InvalidBatchException.expandsBeyond(bytesMax);
    }
  }

  private static InvalidBatchException truncated() {
    return new InvalidBatchException("batch.records", "the last record is truncated");
  }

  /** Throws IllegalStateException instead if the cause is that the payload was unmapped. */
  private static InvalidBatchException corrupt(ByteBuffer payload, Throwable cause) {
    if (payload.limit() > 0) {
      payload.get(0);
    }
    return cause instanceof InvalidBatchException invalid
        ? invalid
        : new InvalidBatchException("batch.records", "cannot be decompressed: " + cause, cause);
  }

  @Override
  public void close() {
    try {
      source.close();
    } catch (IOException e) {
      throw corrupt(payload, e);
    }
  }
}
