package dev.funes.kafka.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.kafka.TestBroker;
import dev.funes.server.testing.FunesCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node whose default message size is that of a Kafka broker. */
@Tag("portable")
@Tag("cluster")
final class MessageSizeDefaultTest {
  private static final String KAFKA_DEFAULT = "1048588";

  @RegisterExtension
  static final TestBroker BROKER =
      new TestBroker(
          FunesCluster.ofNodes(1)
              .withListener("kafka", Map.of("message-bytes-max", List.of(KAFKA_DEFAULT))));

  @Test
  void aTopicMayExceedTheDefault() throws Exception {
    String plain = BROKER.topic(1, Map.of()).name();
    String large = BROKER.topic(1, Map.of("max.message.bytes", "3000000")).name();
    String value = "x".repeat(2_000_000);

    try (var producer = BROKER.producer(Map.of("max.request.size", 5_000_000))) {
      assertThat(producer.send(new ProducerRecord<>(large, value)).get().offset()).isZero();
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(plain, value)).get())
          .hasCauseInstanceOf(RecordTooLargeException.class);
      assertThat(producer.send(new ProducerRecord<>(plain, "small")).get().offset()).isZero();
    }
    assertThat(reported(ConfigResource.Type.TOPIC, plain, "max.message.bytes"))
        .isEqualTo(KAFKA_DEFAULT);
    assertThat(reported(ConfigResource.Type.BROKER, "1", "message.max.bytes"))
        .isEqualTo(KAFKA_DEFAULT);
  }

  @Test
  void aLimitAboveThatOfTheNodeIsExplained() {
    String capped = BROKER.topic(1, Map.of("max.message.bytes", "100000000")).name();
    String within = BROKER.topic(1, Map.of("max.message.bytes", "3000000")).name();

    assertThat(BROKER.funes().diagnostics().explainTopic(capped).toString())
        .contains("size-limit-capped");
    assertThat(BROKER.funes().diagnostics().explainTopic(within).toString())
        .doesNotContain("size-limit-capped");
  }

  private static String reported(ConfigResource.Type type, String name, String key)
      throws Exception {
    var resource = new ConfigResource(type, name);
    return BROKER
        .admin()
        .describeConfigs(List.of(resource))
        .all()
        .get()
        .get(resource)
        .get(key)
        .value();
  }
}
