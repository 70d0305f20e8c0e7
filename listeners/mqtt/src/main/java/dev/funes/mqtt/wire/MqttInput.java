package dev.funes.mqtt.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttVersion;
import org.jspecify.annotations.Nullable;

/** Splits the unread bytes of a connection into packets. One thread calls it. */
public final class MqttInput {
  private static final int LENGTH_BYTES_MAX = 4;
  private static final int BRIDGE_BIT = 0x80;
  private static final int QOS_BITS = 0x06;
  private static final int CONNECT_BYTE = MqttMessageType.CONNECT.value() << 4;

  private final PacketCodec codec;
  private final int publishBytesMax;
  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
  private boolean first = true;
  private boolean version5;
  private boolean bridge;

  public MqttInput(PacketCodec codec, int publishBytesMax) {
    this.publishBytesMax = publishBytesMax;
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
    if (first) {
      readBridgeBit(length);
    }
    first = false;
    if (length > MqttLimits.PACKET_BYTES_MAX) {
      return decodeLarge(length);
    }
    MqttMessage packet = codec.decode(bytes.readRetainedSlice(length));
    if (packet instanceof MqttConnectMessage connect) {
      version5 = connect.variableHeader().version() == MqttVersion.MQTT_5.protocolLevel();
    }
    return packet;
  }

  /** True if the CONNECT came from a bridge that uses Mosquitto's extension of MQTT 3. */
  public boolean isBridge() {
    return bridge;
  }

  /** Clears the bit in the protocol level, which the decoder would reject. */
  private void readBridgeBit(int length) {
    ByteBuf connect = bytes.slice(bytes.readerIndex(), length).skipBytes(1);
    var _ = readLength(connect);
    int nameBytes = connect.readableBytes() < Short.BYTES ? length : connect.readUnsignedShort();
    if (nameBytes < connect.readableBytes()) {
      int index = connect.readerIndex() + nameBytes;
      int level = connect.getUnsignedByte(index) ^ BRIDGE_BIT;
      bridge =
          level == MqttVersion.MQTT_3_1.protocolLevel()
              || level == MqttVersion.MQTT_3_1_1.protocolLevel();
      if (bridge) {
        connect.setByte(index, level);
      }
    }
  }

  /** After {@link #next} has returned null, the size of the incomplete packet if it is known. */
  public int incomingBytes() {
    return Math.max(0, length());
  }

  /** Also gives up the large buffer, because the next packet may have to wait for its memory. */
  private MqttMessage decodeLarge(int length) {
    ByteBuf whole = bytes;
    ByteBuf packet = whole.readSlice(length);
    bytes = whole.copy();
    if (version5 && propertyBytes(packet.duplicate()) > MqttLimits.PACKET_BYTES_MAX) {
      whole.release();
      // Decoded, they would take many times their size.
      throw ReasonCode.PACKET_TOO_LARGE.error(
          "the properties must not exceed " + MqttLimits.PACKET_BYTES_MAX + " bytes");
    }
    return codec.decode(packet);
  }

  /** The PUBLISH must be longer than any topic name. */
  private static int propertyBytes(ByteBuf publish) {
    boolean hasPacketId = (publish.readByte() & QOS_BITS) != 0;
    var _ = readLength(publish);
    publish.skipBytes(publish.readUnsignedShort() + (hasPacketId ? Short.BYTES : 0));
    return readLength(publish);
  }

  private static int readLength(ByteBuf in) {
    int length = 0;
    byte digit = -1;
    for (int i = 0; i < LENGTH_BYTES_MAX && digit < 0; i++) {
      digit = in.readByte();
      length |= (digit & 0x7f) << (7 * i);
    }
    return length;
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

  private int packetBytesMax() {
    int type = bytes.getUnsignedByte(bytes.readerIndex()) >> 4;
    return type == MqttMessageType.PUBLISH.value() ? publishBytesMax : MqttLimits.PACKET_BYTES_MAX;
  }

  /** Returns the size of the next packet with its fixed header; -1 if that is incomplete. */
  private int length() {
    int remaining = 0;
    for (int i = 1; i < bytes.readableBytes(); i++) {
      byte digit = bytes.getByte(bytes.readerIndex() + i);
      remaining |= (digit & 0x7f) << (7 * (i - 1));
      if (digit >= 0) {
        int length = 1 + i + remaining;
        int limit = first ? MqttLimits.CONNECT_BYTES_MAX : packetBytesMax();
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
