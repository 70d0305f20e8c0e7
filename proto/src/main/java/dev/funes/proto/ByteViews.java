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
    LastPiece last = new LastPiece();
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, last);
    } catch (IOException e) {
      throw new IllegalStateException("expected no I/O in memory", e);
    }
    return last.piece.remaining() == bytes.size() ? last.piece : bytes.asReadOnlyByteBuffer();
  }

  /** Captures the last lazy write. Only lazy writes pass a buffer that remains valid. */
  private static final class LastPiece extends ByteOutput {
    private ByteBuffer piece = ByteBuffer.allocate(0);

    @Override
    public void writeLazy(byte[] array, int offset, int length) {
      piece = ByteBuffer.wrap(array).slice(offset, length);
    }

    @Override
    public void writeLazy(ByteBuffer buffer) {
      piece = buffer.slice();
    }

    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] array, int offset, int length) {}

    @Override
    public void write(ByteBuffer buffer) {}
  }
}
