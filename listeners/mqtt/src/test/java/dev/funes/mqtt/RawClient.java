package dev.funes.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.mqtt.wire.PacketProperties;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.MqttProperty;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/** Sends and receives single packets, for what client libraries hide or never send. */
final class RawClient implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Other brokers may report that no subscriber matched. */
  private static final List<String> ACCEPTED =
      TestNode.isFunes() ? List.of("00") : List.of("00", "10");

  /** A received PUBLISH. */
  record Got(
      String topic,
      String body,
      int qos,
      boolean retain,
      boolean dup,
      int id,
      MqttProperties properties) {}

  private final EmbeddedChannel codec =
      new EmbeddedChannel(MqttEncoder.INSTANCE, new MqttDecoder(8 << 20));
  private final Socket socket;
  private final Deque<MqttMessage> skipped = new ArrayDeque<>();
  private int lastId;
  boolean resumed;

  RawClient(String address) {
    this(open(address));
  }

  RawClient(Socket socket) {
    this.socket = socket;
    io(() -> {
      socket.setSoTimeout((int) PATIENCE.toMillis());
      socket.setTcpNoDelay(true);
    });
  }

  static ConnectBuilder connect(String clientId, MqttProperty<?>... properties) {
    return MqttMessageBuilders.connect()
        .protocolVersion(MqttVersion.MQTT_5)
        .clientId(clientId)
        .cleanSession(true)
        .properties(props(properties));
  }

  static ConnectBuilder persistent(String clientId) {
    return connect(clientId, new IntegerProperty(MqttProperties.SESSION_EXPIRY_INTERVAL, 600))
        .cleanSession(false);
  }

  static ConnectBuilder withWill(
      ConnectBuilder connect, String topic, MqttProperty<?>... properties) {
    return connect
        .willFlag(true)
        .willTopic(topic)
        .willMessage("gone".getBytes(UTF_8))
        .willProperties(props(properties));
  }

  static MqttProperties props(MqttProperty<?>... properties) {
    MqttProperties all = new MqttProperties();
    Arrays.stream(properties).forEach(all::add);
    return all;
  }

  static MqttPublishMessage message(
      String topic, String body, int qos, boolean retain, int id, MqttProperty<?>... properties) {
    return new MqttPublishMessage(
        new MqttFixedHeader(MqttMessageType.PUBLISH, false, MqttQoS.valueOf(qos), retain, 0),
        new MqttPublishVariableHeader(topic, id, props(properties)),
        Unpooled.copiedBuffer(body, UTF_8));
  }

  /** Returns the reason code in hexadecimal, followed by the reason string. */
  static String outcome(MqttMessage packet) {
    return switch (packet.variableHeader()) {
      case MqttConnAckVariableHeader header ->
          outcome(header.connectReturnCode().byteValue(), header.properties());
      case MqttPubReplyMessageVariableHeader header ->
          outcome(header.reasonCode(), header.properties());
      case MqttReasonCodeAndPropertiesVariableHeader header ->
          outcome(header.reasonCode(), header.properties());
      default -> throw new AssertionError(packet);
    };
  }

  private static String outcome(byte code, MqttProperties properties) {
    return "%02x %s"
        .formatted(
            code,
            Objects.toString(PacketProperties.text(properties, MqttProperties.REASON_STRING), ""))
        .strip();
  }

  String tryConnect(ConnectBuilder connect) {
    MqttConnAckMessage response =
        (MqttConnAckMessage) send(connect.build()).next(MqttMessageType.CONNACK);
    resumed = response.variableHeader().isSessionPresent();
    return outcome(response);
  }

  RawClient connected(ConnectBuilder connect) {
    assertThat(tryConnect(connect)).isEqualTo("00");
    return this;
  }

  List<Integer> trySubscribe(
      MqttSubscriptionOption option, MqttProperties properties, String... filters) {
    var request = MqttMessageBuilders.subscribe().messageId(++lastId).properties(properties);
    Arrays.stream(filters).forEach(filter -> request.addSubscription(filter, option));
    return ((MqttSubAckMessage) send(request.build()).next(MqttMessageType.SUBACK))
        .payload()
        .reasonCodes();
  }

  List<Integer> trySubscribe(int qos, String... filters) {
    return trySubscribe(MqttSubscriptionOption.onlyFromQos(MqttQoS.valueOf(qos)), props(), filters);
  }

  RawClient subscribe(int qos, String... filters) {
    assertThat(trySubscribe(qos, filters)).containsOnly(qos);
    return this;
  }

  List<Short> unsubscribe(String... filters) {
    var request = MqttMessageBuilders.unsubscribe().messageId(++lastId);
    Arrays.stream(filters).forEach(request::addTopicFilter);
    return ((MqttUnsubAckMessage) send(request.build()).next(MqttMessageType.UNSUBACK))
        .payload()
        .unsubscribeReasonCodes();
  }

  /** Publishes with QoS 1, and returns the {@link #outcome}. */
  String tryPublish(String topic, String body, boolean retain, MqttProperty<?>... properties) {
    return outcome(
        send(message(topic, body, 1, retain, ++lastId, properties)).next(MqttMessageType.PUBACK));
  }

  RawClient publish(String topic, String... bodies) {
    Arrays.stream(bodies).forEach(body -> send(message(topic, body, 1, false, ++lastId)));
    Arrays.stream(bodies)
        .forEach(_ -> assertThat(outcome(next(MqttMessageType.PUBACK))).isIn(ACCEPTED));
    return this;
  }

  /** Sends a PUBACK, PUBREC, PUBREL or PUBCOMP. */
  RawClient reply(MqttMessageType type, int id) {
    MqttQoS flags = MqttQoS.valueOf(type == MqttMessageType.PUBREL ? 1 : 0);
    return send(
        new MqttMessage(
            new MqttFixedHeader(type, false, flags, false, 0),
            MqttMessageIdVariableHeader.from(id)));
  }

  Got receive() {
    MqttPublishMessage packet = (MqttPublishMessage) next(MqttMessageType.PUBLISH);
    MqttFixedHeader flags = packet.fixedHeader();
    MqttPublishVariableHeader header = packet.variableHeader();
    String body = packet.payload().toString(UTF_8);
    packet.release();
    return new Got(
        header.topicName(),
        body,
        flags.qosLevel().value(),
        flags.isRetain(),
        flags.isDup(),
        header.packetId(),
        header.properties());
  }

  /** Receives messages, and acknowledges those of QoS 1. */
  List<String> bodies(int count) {
    List<String> bodies = new ArrayList<>();
    while (bodies.size() < count) {
      Got got = receive();
      bodies.add(got.body);
      if (got.qos == 1) {
        reply(MqttMessageType.PUBACK, got.id);
      }
    }
    return bodies;
  }

  /** Returns the number of unexamined packets that arrive before the response to a ping. */
  int ping() {
    send(MqttMessage.PINGREQ).next(MqttMessageType.PINGRESP);
    return skipped.size();
  }

  /** Disconnects normally, and waits until the node has stored the session. */
  void disconnect() {
    send(MqttMessage.DISCONNECT).rest();
  }

  /** Returns the {@link #outcome} of the node's DISCONNECT. */
  String error() {
    return outcome(next(MqttMessageType.DISCONNECT));
  }

  /** Returns the packets that arrive before the node closes the connection. */
  List<MqttMessage> rest() {
    for (MqttMessage packet = read(); packet != null; packet = read()) {
      skipped.add(packet);
    }
    return List.copyOf(skipped);
  }

  /** Keeps packets of other types for later calls. */
  MqttMessage next(MqttMessageType type) {
    for (MqttMessage packet : skipped) {
      if (packet.fixedHeader().messageType() == type) {
        skipped.remove(packet);
        return packet;
      }
    }
    for (MqttMessage packet = read(); packet != null; packet = read()) {
      if (packet.fixedHeader().messageType() == type) {
        return packet;
      }
      skipped.add(packet);
    }
    throw new AssertionError("closed before a " + type + ", after " + skipped);
  }

  RawClient send(MqttMessage packet) {
    return send(encode(packet));
  }

  byte[] encode(MqttMessage packet) {
    codec.writeOutbound(packet);
    ByteBuf bytes = codec.readOutbound();
    byte[] copy = ByteBufUtil.getBytes(bytes);
    bytes.release();
    return copy;
  }

  RawClient send(byte[] bytes) {
    io(() -> socket.getOutputStream().write(bytes));
    return this;
  }

  RawClient endOutput() {
    io(socket::shutdownOutput);
    return this;
  }

  @Override
  public void close() {
    io(socket::close);
  }

  private MqttMessage read() {
    try {
      while (codec.inboundMessages().isEmpty()) {
        byte[] bytes = new byte[16 << 10];
        int count = socket.getInputStream().read(bytes);
        if (count < 0) {
          return null;
        }
        codec.writeInbound(Unpooled.wrappedBuffer(bytes, 0, count));
      }
      return codec.readInbound();
    } catch (SocketException e) {
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException("received only " + skipped, e);
    }
  }

  private static Socket open(String address) {
    URI uri = URI.create("tcp://" + address);
    try {
      return new Socket(uri.getHost(), uri.getPort());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private interface Io {
    void run() throws IOException;
  }

  private static void io(Io action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
