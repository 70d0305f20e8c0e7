package dev.funes.proto;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Gives zero-copy access to a protobuf {@code bytes} field. Protobuf's own view is read-only and
 * hides its backing array, which makes the JDK's checksums copy the data.
 */
public final class ByteViews {
  private ByteViews() {}

  /** Returns a buffer with the bytes from position 0 to its limit. Callers must not modify it. */
  public static ByteBuffer of(ByteString bytes) {
    LastChunk last = new LastChunk();
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, last);
    } catch (IOException e) {
      throw new IllegalStateException("expected no I/O in memory", e);
    }
    return last.chunk.remaining() == bytes.size() ? last.chunk : bytes.asReadOnlyByteBuffer();
  }

  /** Captures the last lazy write. Only lazy writes pass a buffer that remains valid. */
  private static final class LastChunk extends ByteOutput {
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    @Override
    public void writeLazy(byte[] array, int offset, int length) {
      chunk = ByteBuffer.wrap(array).slice(offset, length);
    }

    @Override
    public void writeLazy(ByteBuffer buffer) {
      chunk = buffer.slice();
    }

    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] array, int offset, int length) {}

    @Override
    public void write(ByteBuffer buffer) {}
  }
}
