package dev.funes.listener;

import dev.funes.broker.quota.SpoolAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;

/**
 * Output that waits in the spool, and is copied to the socket in pieces as the client reads. Only
 * the event loop calls it.
 */
final class UnsentBytes {
  private static final int FRAMING_BYTES = 1 << 10;
  private static final byte[] EMPTY = new byte[0];

  /** How many of the bytes are responses. They count as unread until the last piece is sent. */
  final int responseBytes;

  private final SpoolAccount.Bytes bytes;
  private final SocketOutput.BodyFraming framing;
  private byte[] suffix = EMPTY;
  private byte[] prefix = EMPTY;
  private boolean isText;
  private int position;

  UnsentBytes(SpoolAccount.Bytes bytes, int responseBytes, SocketOutput.BodyFraming framing) {
    this.bytes = bytes;
    this.responseBytes = responseBytes;
    this.framing = framing;
  }

  /** Adds what belongs to the same WebSocket message. */
  UnsentBytes between(byte[] prefix, byte[] suffix) {
    this.prefix = prefix;
    this.suffix = suffix;
    return this;
  }

  /** Declares whether a WebSocket message with these bytes is valid UTF-8. */
  UnsentBytes asText(boolean isText) {
    this.isText = isText;
    return this;
  }

  boolean isText() {
    return isText;
  }

  boolean isStarted() {
    return position > 0;
  }

  int remainingBytes() {
    return (isStarted() ? 0 : prefix.length)
        + (isDone() ? 0 : bytes.length() - position + suffix.length);
  }

  boolean isDone() {
    return position == bytes.length();
  }

  ByteBuf nextPiece(ByteBufAllocator allocator, int bytesMax) {
    int length = Math.min(bytesMax, bytes.length() - position);
    ByteBuffer range = bytes.read(position, length);
    ByteBuf piece = allocator.ioBuffer(length + FRAMING_BYTES);
    piece.writeBytes(isStarted() ? EMPTY : prefix);
    int from = range.arrayOffset() + range.position();
    framing.write(piece, range.array(), from, from + length);
    position += length;
    return piece.writeBytes(isDone() ? suffix : EMPTY);
  }

  void release() {
    bytes.close();
  }
}
