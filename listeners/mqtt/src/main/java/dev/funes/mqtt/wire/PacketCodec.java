package dev.funes.mqtt.wire;

import dev.funes.record.RecordBatch;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttIdentifierRejectedException;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttUnacceptableProtocolVersionException;

/**
 * Netty's decoder and encoder as functions of one packet. Both follow the version in the CONNECT.
 * In the socket's pipeline, the decoder could not pause, and would wait forever for a field that is
 * longer than its packet. One thread calls it.
 */
public final class PacketCodec {
  private final EmbeddedChannel channel =
      new EmbeddedChannel(
          MqttEncoder.INSTANCE,
          new MqttDecoder(
              RecordBatch.BYTES_MAX,
              MqttLimits.CONNECT_BYTES_MAX,
              /* strictUtf8Validation= */ true));

  /** Takes over the bytes of exactly one packet. After an exception, it decodes nothing more. */
  MqttMessage decode(ByteBuf bytes) {
    channel.pipeline().fireChannelRead(bytes);
    MqttMessage packet = channel.readInbound();
    if (packet == null) {
      throw ReasonCode.MALFORMED_PACKET.error("malformed packet: a field extends beyond its end");
    }
    if (packet.decoderResult().isFailure()) {
      throw explain(packet.decoderResult().cause());
    }
    return packet;
  }

  ByteBuf encode(MqttMessage packet) {
    channel.writeOutbound(packet);
    return channel.readOutbound();
  }

  public void close() {
    channel.finishAndReleaseAll();
  }

  private static MqttException explain(Throwable cause) {
    String detail = String.valueOf(cause.getMessage());
    return switch (cause) {
      case MqttUnacceptableProtocolVersionException _ ->
          ReasonCode.UNSUPPORTED_PROTOCOL_VERSION.error(
              "the protocol must be MQTT 3.1, 3.1.1 or 5");
      case MqttIdentifierRejectedException _ ->
          ReasonCode.CLIENT_IDENTIFIER_NOT_VALID.error(detail);
      default -> ReasonCode.MALFORMED_PACKET.error("malformed packet: " + detail);
    };
  }
}
