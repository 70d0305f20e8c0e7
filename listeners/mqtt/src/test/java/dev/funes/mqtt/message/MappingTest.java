package dev.funes.mqtt.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.gateway.Message;
import dev.funes.gateway.TopicAddress;
import dev.funes.mqtt.wire.MqttException;
import dev.funes.mqtt.wire.PacketProperties;
import dev.funes.record.Header;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.IntegerProperty;
import io.netty.handler.codec.mqtt.MqttProperties.MqttProperty;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.netty.handler.codec.mqtt.MqttProperties.StringProperty;
import io.netty.handler.codec.mqtt.MqttProperties.UserProperty;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MappingTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a/#/b",
        "a+",
        "a/b#",
        "a\u0007",
        "$queue/",
        "$queue/+",
        "$share/g",
        "$share//a",
        "$share/+/a",
        "$share/g/",
        "$share/g/*",
        "$share/g/$queue/q",
        "+/+/+/+/+/+/+/+/+/+/+/+/+/+/+/+/#"
      })
  void anInvalidFilterIsRejected(String filter) {
    assertThatThrownBy(() -> MqttTopicFilter.parse(filter))
        .isInstanceOf(MqttException.class)
        .hasMessageStartingWith("the topic filter");
  }

  @Test
  void aFilterBecomesAPatternOrAQueue() {
    assertThat(MqttTopicFilter.parse("/a.b/+/*/#"))
        .isEqualTo(new MqttTopicFilter.Plain(".a/b.+.*.#"));
    assertThat(MqttTopicFilter.parse("$queue/a/b.c"))
        .isEqualTo(new MqttTopicFilter.Named("$queue/a/b.c", "a/b.c"));
    MqttTopicFilter.Shared shared = (MqttTopicFilter.Shared) MqttTopicFilter.parse("$share/g/+/b");
    assertThat(shared.queue() + " " + shared.bindingKey()).isEqualTo("mqtt.share.g/+/b *.b");
    assertThat(shared.hides("$a.b")).isTrue();
    assertThat(shared.hides("a.b")).isFalse();
  }

  @Test
  void theExpiryIntervalCountsDown() {
    Message message =
        published(new IntegerProperty(MqttProperties.PUBLICATION_EXPIRY_INTERVAL, -1));

    MqttProperties later = OutboundMqttMessage.properties(message, List.of(), 10_000);

    assertThat(PacketProperties.number(later, MqttProperties.PUBLICATION_EXPIRY_INTERVAL, 0))
        .isEqualTo(0xFFFF_FFFFL - 10);
  }

  @Test
  void aUserPropertyDoesNotBecomeTheContentType() {
    MqttProperties read =
        OutboundMqttMessage.properties(
            published(new UserProperty("content-type", "x")), List.of(), 0);

    assertThat(PacketProperties.text(read, MqttProperties.CONTENT_TYPE)).isNull();
    assertThat(PacketProperties.user(read)).containsExactly(new StringPair("content-type", "x"));
  }

  @Test
  void aReplyOfAnotherProtocolReachesTheResponseTopic() {
    Message request = published(new StringProperty(MqttProperties.RESPONSE_TOPIC, "replies/a"));
    assertThat(request.headers())
        .contains(new Header("funes-reply-to", "amq.topic/replies.a".getBytes(UTF_8)));

    Message reply =
        TopicAddress.resolve(new Message("", "amq.topic/replies.a", null, null, List.of()));

    assertThat(reply.exchange() + " " + OutboundMqttMessage.topic(reply))
        .isEqualTo("amq.topic replies/a");
  }

  @Test
  void aPayloadThatIsMarkedAsTextMustBeText() {
    assertThatThrownBy(
            () -> published(new IntegerProperty(MqttProperties.PAYLOAD_FORMAT_INDICATOR, 1)))
        .hasMessage("the payload is marked as UTF-8, but is not");
  }

  private static Message published(MqttProperty<?> property) {
    MqttProperties properties = new MqttProperties();
    properties.add(property);
    return InboundMqttMessage.message("a", new byte[] {-1}, 1, false, properties, 0);
  }
}
