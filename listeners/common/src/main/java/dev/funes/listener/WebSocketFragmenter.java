package dev.funes.listener;

import dev.funes.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Rewrites a client's large WebSocket frames as fragments. Netty's decoder passes on only whole
 * frames, so the protocol could neither reject a large message early nor make it wait.
 */
final class WebSocketFragmenter extends ByteToMessageDecoder {
  /** Twice the largest record. The decoder rejects a larger frame. */
  static final int FRAME_BYTES_MAX = 2 * RecordBatch.BYTES_MAX;

  /** A multiple of the mask's size, so that every fragment has the mask of its frame. */
  private static final int FRAGMENT_BYTES = 32 << 10;

  private static final int FINAL = 0x80;
  private static final int CONTROL = 0x08;
  private static final int MASKED = 0x80;
  private static final int MASK_BYTES = 4;
  private static final int SHORT_LENGTH = 126;
  private static final int LONG_LENGTH = 127;

  /** The bytes that are passed on unchanged before the next header. */
  private long unchangedBytes;

  // The frame that is being fragmented.
  private long remainingBytes;
  private int flagsAndOpcode;
  private int mask;

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (unchangedBytes == 0 && remainingBytes == 0) {
      readHeader(in);
    }
    if (unchangedBytes > 0) {
      int bytes = (int) Math.min(unchangedBytes, in.readableBytes());
      unchangedBytes -= bytes;
      out.add(in.readRetainedSlice(bytes));
    } else if (remainingBytes > 0
        && in.readableBytes() >= Math.min(remainingBytes, FRAGMENT_BYTES)) {
      out.add(fragment(context, in));
    }
  }

  private void readHeader(ByteBuf in) {
    int start = in.readerIndex();
    if (in.readableBytes() < 2) {
      return;
    }
    int first = in.getUnsignedByte(start);
    int second = in.getUnsignedByte(start + 1);
    int code = second & ~MASKED;
    int headerBytes = 2 + (code == LONG_LENGTH ? Long.BYTES : code == SHORT_LENGTH ? 2 : 0);
    if ((second & MASKED) == 0 || ((first & CONTROL) != 0 && code >= SHORT_LENGTH)) {
      unchangedBytes = Long.MAX_VALUE; // The decoder rejects the frame.
    } else if (in.readableBytes() >= headerBytes) {
      long length =
          switch (code) {
            case LONG_LENGTH -> in.getLong(start + 2);
            case SHORT_LENGTH -> in.getUnsignedShort(start + 2);
            default -> code;
          };
      if (length < 0 || length > FRAME_BYTES_MAX) {
        unchangedBytes = Long.MAX_VALUE;
      } else if (length <= 2 * FRAGMENT_BYTES) {
        unchangedBytes = headerBytes + MASK_BYTES + length;
      } else if (in.readableBytes() >= headerBytes + MASK_BYTES) {
        mask = in.skipBytes(headerBytes).readInt();
        flagsAndOpcode = first;
        remainingBytes = length;
      }
    }
  }

  private ByteBuf fragment(ChannelHandlerContext context, ByteBuf in) {
    int bytes = (int) Math.min(remainingBytes, FRAGMENT_BYTES);
    remainingBytes -= bytes;
    ByteBuf fragment = context.alloc().ioBuffer(2 + Short.BYTES + MASK_BYTES + bytes);
    fragment.writeByte(remainingBytes == 0 ? flagsAndOpcode : flagsAndOpcode & ~FINAL);
    flagsAndOpcode &= FINAL; // The opcode of a continuation is 0.
    if (bytes < SHORT_LENGTH) {
      fragment.writeByte(MASKED | bytes);
    } else {
      fragment.writeByte(MASKED | SHORT_LENGTH).writeShort(bytes);
    }
    return fragment.writeInt(mask).writeBytes(in, bytes);
  }
}
