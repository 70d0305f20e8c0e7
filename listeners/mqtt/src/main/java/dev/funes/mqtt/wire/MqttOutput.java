package dev.funes.mqtt.wire;

import dev.funes.listener.SocketOutput;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes the packets of one connection in its version of the protocol, on its event loop. */
public final class MqttOutput extends SocketOutput {
  private static final int NO_SUBSCRIPTION_EXISTED = 0x11;
  private static final int PACKET_IDENTIFIER_NOT_FOUND = 0x92;

  private final PacketCodec codec;
  private boolean version5;
  private boolean explainsProblems = true;
  private long packetBytesMax = Long.MAX_VALUE;

  public MqttOutput(Context context, PacketCodec codec) {
    super(context);
    this.codec = codec;
  }

  /** Adopts what the client's CONNECT says about the packets that it accepts. */
  public void adopt(MqttConnectVariableHeader connect) {
    MqttProperties properties = connect.properties();
    version5 = connect.version() == MqttVersion.MQTT_5.protocolLevel();
    explainsProblems =
        PacketProperties.number(properties, MqttProperties.REQUEST_PROBLEM_INFORMATION, 1) != 0;
    packetBytesMax =
        PacketProperties.positive(
            properties, MqttProperties.MAXIMUM_PACKET_SIZE, "Maximum Packet Size", Long.MAX_VALUE);
  }

  public boolean isVersion5() {
    return version5;
  }

  /** Returns false if the packet exceeds the client's Maximum Packet Size. */
  public boolean connAck(boolean sessionPresent, MqttProperties properties) {
    return send(connAck(0, sessionPresent, properties));
  }

  /** Rejects a CONNECT, if the version has a code for the error. It is the last packet. */
  public void rejectConnect(MqttException error) {
    int code = version5 ? error.reason().inConnAck() : error.reason().inOldConnAck();
    if (code != 0) {
      sendExplained(error, properties -> connAck(code, false, properties));
    }
    writeLast(_ -> {});
  }

  /** Sends the last packet. MQTT 3.1.1 has none. */
  public void disconnect(MqttException error) {
    if (version5) {
      byte code = (byte) error.reason().code();
      sendExplained(
          error,
          properties ->
              new MqttMessage(
                  header(MqttMessageType.DISCONNECT),
                  new MqttReasonCodeAndPropertiesVariableHeader(code, properties)));
    }
    writeLast(_ -> {});
  }

  /** Returns false if the packet exceeds the client's Maximum Packet Size. */
  public boolean publish(MqttPublication publication, int packetId, boolean duplicate) {
    byte[] payload = publication.payload();
    boolean isLarge = isLarge(payload);
    var packet =
        new MqttPublishMessage(
            new MqttFixedHeader(
                MqttMessageType.PUBLISH,
                duplicate,
                MqttQoS.valueOf(publication.qos()),
                publication.retain(),
                0),
            new MqttPublishVariableHeader(publication.topic(), packetId, publication.properties()),
            isLarge ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(payload));
    return (isLarge && isOpen()) ? sendLarge(packet, payload) : send(packet);
  }

  /** Encodes the packet without its payload, and corrects its length. */
  private boolean sendLarge(MqttPublishMessage empty, byte[] payload) {
    ByteBuf head = codec.encode(empty);
    try {
      ByteBuf fixed = Unpooled.buffer().writeByte(head.readByte());
      while (head.readByte() < 0) {
        // Skips the length.
      }
      int remaining = head.readableBytes() + payload.length;
      for (int rest = remaining; rest > 0; rest >>>= 7) {
        fixed.writeByte(rest > 0x7f ? rest | 0x80 : rest);
      }
      if ((long) fixed.readableBytes() + remaining > packetBytesMax) {
        return false;
      }
      write(head.readableBytes(), false, out -> out.writeBytes(fixed).writeBytes(head));
      writeBody(payload, false, BodyFraming.NONE);
      return true;
    } finally {
      head.release();
    }
  }

  /** Sends a PUBACK or PUBREC. Only MQTT 5 can report an error in it. */
  public void acknowledge(int qos, int packetId, @Nullable MqttException error) {
    MqttMessageType type = qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC;
    int code = error == null ? 0 : error.reason().code();
    sendExplained(
        explainsProblems ? error : null, properties -> reply(type, packetId, code, properties));
  }

  public void pubRel(int packetId, boolean known) {
    send(
        reply(
            MqttMessageType.PUBREL,
            packetId,
            known ? 0 : PACKET_IDENTIFIER_NOT_FOUND,
            MqttProperties.NO_PROPERTIES));
  }

  public void pubComp(int packetId, boolean known) {
    send(
        reply(
            MqttMessageType.PUBCOMP,
            packetId,
            known ? 0 : PACKET_IDENTIFIER_NOT_FOUND,
            MqttProperties.NO_PROPERTIES));
  }

  /**
   * Sends a SUBACK.
   *
   * @param codes the granted QoS, or the reason code, of each filter
   * @param error explains a rejected filter
   */
  public void subAck(int packetId, int[] codes, @Nullable MqttException error) {
    int failure = ReasonCode.UNSPECIFIED_ERROR.code();
    int[] sent =
        version5 ? codes : Arrays.stream(codes).map(code -> Math.min(code, failure)).toArray();
    sendExplained(
        explainsProblems ? error : null,
        properties ->
            new MqttSubAckMessage(
                header(MqttMessageType.SUBACK),
                new MqttMessageIdAndPropertiesVariableHeader(packetId, properties),
                new MqttSubAckPayload(sent)));
  }

  public void unsubAck(int packetId, boolean[] existed) {
    short[] codes = new short[version5 ? existed.length : 0];
    for (int i = 0; i < codes.length; i++) {
      codes[i] = (short) (existed[i] ? 0 : NO_SUBSCRIPTION_EXISTED);
    }
    send(
        new MqttUnsubAckMessage(
            header(MqttMessageType.UNSUBACK),
            new MqttMessageIdAndPropertiesVariableHeader(packetId, MqttProperties.NO_PROPERTIES),
            new MqttUnsubAckPayload(codes)));
  }

  public void pingResp() {
    send(MqttMessage.PINGRESP);
  }

  /** Leaves out the reason string if the packet would be too large for the client. */
  private void sendExplained(
      @Nullable MqttException error, Function<MqttProperties, MqttMessage> packet) {
    if (error != null) {
      MqttProperties properties = new MqttProperties();
      properties.add(new StringProperty(MqttProperties.REASON_STRING, error.getMessage()));
      if (send(packet.apply(properties))) {
        return;
      }
    }
    send(packet.apply(MqttProperties.NO_PROPERTIES));
  }

  private boolean send(MqttMessage packet) {
    if (!isOpen()) {
      return true;
    }
    boolean isResponse = !(packet instanceof MqttPublishMessage);
    ByteBuf bytes = codec.encode(packet);
    try {
      if (bytes.readableBytes() > packetBytesMax) {
        return false;
      }
      write(bytes.readableBytes(), isResponse, out -> out.writeBytes(bytes));
      return true;
    } finally {
      bytes.release();
    }
  }

  private static MqttMessage reply(
      MqttMessageType type, int packetId, int code, MqttProperties properties) {
    return new MqttMessage(
        header(type), new MqttPubReplyMessageVariableHeader(packetId, (byte) code, properties));
  }

  private static MqttMessage connAck(int code, boolean present, MqttProperties properties) {
    return new MqttConnAckMessage(
        header(MqttMessageType.CONNACK),
        new MqttConnAckVariableHeader(
            MqttConnectReturnCode.valueOf((byte) code), present, properties));
  }

  private static MqttFixedHeader header(MqttMessageType type) {
    MqttQoS flags = type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE;
    return new MqttFixedHeader(type, false, flags, false, 0);
  }
}
