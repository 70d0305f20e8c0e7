package dev.funes.sharegroups;

import static dev.funes.sharegroups.ShareClients.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads dead-letter topics with Kafka's consumer. */
final class DeadLetterReader {
  static final String TOPIC = "errors.deadletterqueue.topic.name";
  static final String COPY = "errors.deadletterqueue.copy.record.enable";
  static final String ENABLE = "errors.deadletterqueue.group.enable";

  private DeadLetterReader() {}

  /** Reads a topic from its start until it has this many records. */
  static List<ConsumerRecord<String, String>> read(
      Map<String, Object> client, String topic, int count) {
    Map<String, Object> config = new HashMap<>(client);
    config.put("auto.offset.reset", "earliest");
    config.put("fetch.max.wait.ms", 50);
    List<ConsumerRecord<String, String>> all = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(
          consumer.partitionsFor(topic).stream()
              .map(each -> new TopicPartition(topic, each.partition()))
              .toList());
      eventually()
          .until(() -> {
            consumer.poll(Duration.ofMillis(50)).forEach(all::add);
            return all.size() >= count;
          });
    }
    return all;
  }

  static Map<String, String> headers(ConsumerRecord<String, String> record) {
    Map<String, String> headers = new LinkedHashMap<>();
    record.headers().forEach(each -> headers.put(each.key(), new String(each.value(), UTF_8)));
    return headers;
  }

  /** Waits until {@code funes explain queue} names this cause of waiting dead letters. */
  static void awaitProblem(Admin funes, String queue, String text) {
    eventually()
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(() ->
            assertThat(funes.diagnostics().explainQueue(queue).findings())
                .extracting(Finding::advice)
                .anyMatch(advice -> advice.contains(text)));
  }
}
