package dev.funes.mqtt.message;

import dev.funes.gateway.Message;
import dev.funes.gateway.MessageTimes;
import dev.funes.gateway.ReplyAddress;
import dev.funes.gateway.TopicAddress;
import dev.funes.record.Header;
import dev.funes.record.MessageHeaders;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.BinaryProperty;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Gives a message, which any protocol may have written, its MQTT topic and properties. */
public final class OutboundMqttMessage {
  /** Counts the headers that were left out because MQTT cannot carry them. */
  private static final String OMITTED = "x-funes-omitted-headers";

  private static final long EXPIRY_SECONDS_MAX = 0xFFFF_FFFFL;

  private final Message message;
  private final MqttProperties properties = new MqttProperties();
  private int omitted;

  private OutboundMqttMessage(Message message) {
    this.message = message;
  }

  public static String topic(Message message) {
    return MqttTopicNames.nameOf(message.routingKey());
  }

  public static byte[] payload(Message message) {
    return Objects.requireNonNullElse(message.value(), new byte[0]);
  }

  /** Returns the QoS with which the message was published; 1 for other protocols. */
  public static int qos(Message message) {
    return switch (Objects.requireNonNullElse(text(message, MessageHeaders.QOS), "1")) {
      case "0" -> 0;
      case "2" -> 2;
      default -> 1;
    };
  }

  public static boolean wasRetained(Message message) {
    return "true".equals(text(message, MessageHeaders.RETAIN));
  }

  /** Returns the properties of MQTT 5. */
  public static MqttProperties properties(
      Message message, List<Integer> subscriptionIds, long nowMillis) {
    OutboundMqttMessage delivered = new OutboundMqttMessage(message);
    delivered.addHeaders();
    delivered.addRequest();
    delivered.addExpiry(nowMillis);
    MqttProperties properties = delivered.properties;
    if (delivered.omitted > 0) {
      properties.add(new UserProperty(OMITTED, Integer.toString(delivered.omitted)));
    }
    subscriptionIds.forEach(
        id -> properties.add(new IntegerProperty(MqttProperties.SUBSCRIPTION_IDENTIFIER, id)));
    return properties;
  }

  private void addHeaders() {
    if (hasNote(MqttHeader.UTF8) && MqttStrings.isUtf8(payload(message))) {
      properties.add(new IntegerProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR, 1));
    }
    boolean needsType = !hasNote(MqttHeader.UNTYPED);
    for (Header header : message.headers()) {
      String name = header.name();
      if (needsType && name.equals(MessageHeaders.CONTENT_TYPE)) {
        needsType = false;
        addText(MqttProperties.CONTENT_TYPE, MqttStrings.decode(header.value()));
      } else if (!name.startsWith(MessageHeaders.RESERVED_PREFIX)
          || name.equals(MessageHeaders.MESSAGE_ID)) {
        addUserProperty(name, header.value());
      }
    }
    if (message.key() != null) {
      addUserProperty(MessageHeaders.KEY, message.key());
    }
  }

  private void addRequest() {
    String requester = ReplyAddress.of(message.headers());
    String address = requester != null ? requester : text(message, MessageHeaders.REPLY_TO);
    if (address != null) {
      String key = TopicAddress.routingKey(address);
      String topic = key == null ? MqttTopicNames.QUEUE + address : MqttTopicNames.swap(key);
      boolean valid = !MqttTopicNames.hasWildcard(topic) && MqttTopicNames.problem(topic) == null;
      addText(MqttProperties.RESPONSE_TOPIC, valid ? topic : null);
    }
    byte[] correlation = value(message, MessageHeaders.CORRELATION_ID);
    if (correlation != null && correlation.length > MqttStrings.BYTES_MAX) {
      omitted++;
    } else if (correlation != null) {
      properties.add(new BinaryProperty(MqttProperties.CORRELATION_DATA, correlation));
    }
  }

  private void addExpiry(long nowMillis) {
    OptionalLong millis =
        MessageTimes.millisLeft(value(message, MessageHeaders.EXPIRES_AT), nowMillis);
    if (millis.isPresent()) {
      long seconds = Math.clamp(Math.ceilDiv(millis.getAsLong(), 1_000), 1, EXPIRY_SECONDS_MAX);
      properties.add(
          new IntegerProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL, (int) seconds));
    }
  }

  private void addText(int id, @Nullable String text) {
    if (text == null) {
      omitted++;
    } else {
      properties.add(new StringProperty(id, text));
    }
  }

  private void addUserProperty(String name, byte @Nullable [] value) {
    String text = value == null ? "" : MqttStrings.decode(value);
    if (text == null
        || !MqttStrings.isValid(name)
        || ByteBufUtil.utf8Bytes(name) > MqttStrings.BYTES_MAX) {
      omitted++;
    } else {
      properties.add(new UserProperty(name, text));
    }
  }

  private boolean hasNote(String note) {
    return message.headers().stream()
        .anyMatch(header ->
            header.name().equals(MqttHeader.HEADER)
                && note.equals(MqttStrings.decode(header.value())));
  }

  private static @Nullable String text(Message message, String name) {
    return MqttStrings.decode(value(message, name));
  }

  private static byte @Nullable [] value(Message message, String name) {
    for (Header header : message.headers()) {
      if (header.name().equals(name)) {
        return header.value();
      }
    }
    return null;
  }
}
