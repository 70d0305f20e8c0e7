package dev.funes.kafka.classic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A Java consumer in a classic group that records its rebalances. The test thread polls it. */
final class PollingMember implements AutoCloseable, ConsumerRebalanceListener {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  final KafkaConsumer<String, String> consumer;
  final List<String> values = new ArrayList<>();
  final List<TopicPartition> revoked = new ArrayList<>();
  final List<TopicPartition> lost = new ArrayList<>();

  /** Whether the member commits its position when partitions are revoked. */
  boolean commitsOnRevoke;

  private final String topic;

  PollingMember(String servers, String group, String topic, Map<String, String> settings) {
    Map<String, Object> config =
        new HashMap<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "group.id",
                group,
                "group.protocol",
                "classic",
                "enable.auto.commit",
                "false",
                "auto.offset.reset",
                "earliest",
                "heartbeat.interval.ms",
                "100",
                "fetch.max.wait.ms",
                "100"));
    config.putAll(settings);
    this.topic = topic;
    this.consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic), this);
  }

  /** Polls the members until the assertion holds. */
  static void pollUntil(Runnable assertion, PollingMember... members) {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(5))
        .untilAsserted(() -> {
          Arrays.stream(members).forEach(PollingMember::poll);
          assertion.run();
        });
  }

  /** Polls the members until each has this many partitions. */
  static void pollUntilEachHas(int partitions, PollingMember... members) {
    pollUntil(
        () ->
            assertThat(members)
                .allMatch(member -> member.consumer.assignment().size() == partitions),
        members);
  }

  void poll() {
    consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
  }

  String id() {
    return consumer.groupMetadata().memberId();
  }

  int generation() {
    return consumer.groupMetadata().generationId();
  }

  void commit(int partition, long offset) {
    consumer.commitSync(
        Map.of(new TopicPartition(topic, partition), new OffsetAndMetadata(offset)), TIMEOUT);
  }

  @Override
  public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
    revoked.addAll(partitions);
    if (commitsOnRevoke) {
      consumer.commitSync(TIMEOUT);
    }
  }

  @Override
  public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}

  @Override
  public void onPartitionsLost(Collection<TopicPartition> partitions) {
    lost.addAll(partitions);
  }

  @Override
  public void close() {
    commitsOnRevoke = false;
    consumer.close();
  }
}
