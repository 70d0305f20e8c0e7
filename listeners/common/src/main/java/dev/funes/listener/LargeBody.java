package dev.funes.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.IdentityHashMap;

/**
 * A message body that is copied to a socket in pieces. All subscribers of a message refer to the
 * same array, so each accounts only for its share.
 */
final class LargeBody {
  static final int PIECE_BYTES = 256 << 10;

  private static final int FRAMING_BYTES = 1 << 10;
  // Guarded by itself.
  private static final IdentityHashMap<byte[], Integer> USERS = new IdentityHashMap<>();

  final boolean isResponse;
  private final byte[] bytes;
  private final SocketOutput.BodyFraming framing;
  private int position;

  LargeBody(byte[] bytes, boolean isResponse, SocketOutput.BodyFraming framing) {
    this.bytes = bytes;
    this.isResponse = isResponse;
    this.framing = framing;
    synchronized (USERS) {
      USERS.merge(bytes, 1, Integer::sum);
    }
  }

  int remainingBytes() {
    return bytes.length - position;
  }

  ByteBuf nextPiece(ByteBufAllocator allocator) {
    int from = position;
    position += Math.min(PIECE_BYTES, remainingBytes());
    ByteBuf piece = allocator.ioBuffer(position - from + FRAMING_BYTES);
    framing.write(piece, bytes, from, position);
    return piece;
  }

  long sharedBytes() {
    synchronized (USERS) {
      return bytes.length / USERS.getOrDefault(bytes, 1);
    }
  }

  /** Call it once. */
  void release() {
    synchronized (USERS) {
      USERS.computeIfPresent(bytes, (_, users) -> users == 1 ? null : users - 1);
    }
  }
}
