package dev.funes.fuzz;

import dev.funes.mqtt.message.InboundMqttMessage;
import dev.funes.mqtt.message.MqttTopicFilter;
import dev.funes.mqtt.wire.MqttException;
import dev.funes.mqtt.wire.MqttInput;
import dev.funes.mqtt.wire.PacketCodec;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.util.ReferenceCountUtil;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** A stream of MQTT packets. */
final class MqttTarget implements FuzzTarget {
  @Override
  public List<byte[]> seeds(Path node) {
    String connect = "101500044d5154540506003c0000016300000177000178";
    String publish = "32160003612f6200010d01010800017226000161000162" + "78";
    String subscribe = "821200020000" + "0c2473686172652f672f2b2f2301";
    return List.of(HexFormat.of().parseHex(connect + publish + subscribe));
  }

  @Override
  public void parse(byte[] input) {
    var codec = new PacketCodec();
    var packets = new MqttInput(codec, 4096);
    try {
      packets.add(Unpooled.copiedBuffer(input));
      for (var packet = packets.next(); packet != null; packet = packets.next()) {
        try {
          interpret(packet);
        } finally {
          ReferenceCountUtil.release(packet);
        }
      }
    } catch (MqttException rejected) {
      // The response to a malformed packet.
    } finally {
      packets.clear();
      codec.close();
    }
  }

  private static void interpret(MqttMessage packet) {
    switch (packet) {
      case MqttConnectMessage connect when connect.variableHeader().isWillFlag() ->
          InboundMqttMessage.will(connect);
      case MqttPublishMessage publish ->
          InboundMqttMessage.message(
              publish.variableHeader().topicName(),
              ByteBufUtil.getBytes(publish.payload()),
              1,
              false,
              publish.variableHeader().properties(),
              1);
      case MqttSubscribeMessage subscribe ->
          subscribe
              .payload()
              .topicSubscriptions()
              .forEach(each -> MqttTopicFilter.parse(each.topicFilter()));
      default -> {}
    }
  }
}
