package dev.funes.mqtt.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import org.jspecify.annotations.Nullable;

/** Splits the unread bytes of a connection into packets. One thread calls it. */
public final class MqttInput {
  private static final int LENGTH_BYTES_MAX = 4;
  private static final int CONNECT_BYTE = MqttMessageType.CONNECT.value() << 4;

  private final PacketCodec codec;
  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
  private boolean first = true;

  public MqttInput(PacketCodec codec) {
    this.codec = codec;
  }

  public void add(ByteBuf more) {
    bytes = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(ByteBufAllocator.DEFAULT, bytes, more);
  }

  /**
   * Returns the next packet, which the caller releases; null if it is incomplete.
   *
   * @throws MqttException if it is malformed or too large. No later packet can be read
   */
  public @Nullable MqttMessage next() {
    if (first && bytes.isReadable() && bytes.getByte(bytes.readerIndex()) != CONNECT_BYTE) {
      throw ReasonCode.PROTOCOL_ERROR.error("the first packet is not an MQTT CONNECT");
    }
    int length = length();
    if (length < 0 || length > bytes.readableBytes()) {
      return null;
    }
    first = false;
    return codec.decode(bytes.readRetainedSlice(length));
  }

  public boolean isEmpty() {
    return !bytes.isReadable();
  }

  public int capacityBytes() {
    return bytes.capacity();
  }

  /** Frees what was read, so that an idle connection holds no buffer. */
  public void compact() {
    if (!bytes.isReadable()) {
      clear();
    } else if (bytes.refCnt() == 1) {
      bytes.discardSomeReadBytes();
    }
  }

  public void clear() {
    bytes.release();
    bytes = Unpooled.EMPTY_BUFFER;
  }

  /** Returns the size of the next packet with its fixed header; -1 if that is incomplete. */
  private int length() {
    int remaining = 0;
    for (int i = 1; i < bytes.readableBytes(); i++) {
      byte digit = bytes.getByte(bytes.readerIndex() + i);
      remaining |= (digit & 0x7f) << (7 * (i - 1));
      if (digit >= 0) {
        int length = 1 + i + remaining;
        int limit = first ? MqttLimits.CONNECT_BYTES_MAX : MqttLimits.PACKET_BYTES_MAX;
        if (length > limit) {
          throw ReasonCode.PACKET_TOO_LARGE.error(
              "a %s must not exceed %d bytes, was %d"
                  .formatted(first ? "CONNECT" : "packet", limit, length));
        }
        return length;
      }
      if (i == LENGTH_BYTES_MAX) {
        throw ReasonCode.MALFORMED_PACKET.error(
            "malformed packet: its length has more than four bytes");
      }
    }
    return -1;
  }
}
