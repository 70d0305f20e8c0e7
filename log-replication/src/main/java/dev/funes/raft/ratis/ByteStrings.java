package dev.funes.raft.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Converts between lists of buffers and Ratis' byte strings without copying. */
final class ByteStrings {
  private ByteStrings() {}

  /** Concatenates the chunks. Small adjacent chunks may be merged, but none is split. */
  static ByteString join(List<ByteBuffer> chunks) {
    return ByteString.copyFrom(chunks.stream().map(UnsafeByteOperations::unsafeWrap).toList());
  }

  /**
   * Returns the underlying buffers, which must not be modified. They are not read-only, because
   * checksums and sockets copy read-only buffers.
   */
  static List<ByteBuffer> chunks(ByteString bytes) {
    Chunks chunks = new Chunks();
    try {
      UnsafeByteOperations.unsafeWriteTo(bytes, chunks);
    } catch (IOException e) {
      throw new IllegalStateException("expected no I/O in memory", e);
    }
    return chunks.found;
  }

  private static final class Chunks extends ByteOutput {
    private final List<ByteBuffer> found = new ArrayList<>();

    @Override
    public void writeLazy(byte[] array, int offset, int length) {
      writeLazy(ByteBuffer.wrap(array, offset, length));
    }

    @Override
    public void writeLazy(ByteBuffer buffer) {
      found.add(buffer.slice());
    }

    @Override
    public void write(byte value) {
      write(new byte[] {value}, 0, 1);
    }

    @Override
    public void write(byte[] array, int offset, int length) {
      write(ByteBuffer.wrap(array, offset, length));
    }

    @Override
    public void write(ByteBuffer buffer) {
      found.add(ByteBuffer.allocate(buffer.remaining()).put(buffer).flip());
    }
  }
}
