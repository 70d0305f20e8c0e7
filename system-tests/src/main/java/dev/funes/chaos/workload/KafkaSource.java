package dev.funes.chaos.workload;

import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Consumes with Kafka's consumer, as a member of a group or with assigned partitions. */
final class KafkaSource implements ConsumerAdapter {
  private static final int API_TIMEOUT_MILLIS = 10_000;
  private static final int FETCH_WAIT_MILLIS = 200;

  /** Members fetch in batches, so that they do not take most of the machine's CPU time. */
  private static final int MEMBER_FETCH_BYTES_MIN = 64 << 10;

  private final KafkaConsumer<byte[], byte[]> consumer;
  private final boolean consumerProtocol;

  private KafkaSource(Map<String, Object> config) {
    consumerProtocol = "consumer".equals(config.get(ConsumerConfig.GROUP_PROTOCOL_CONFIG));
    consumer = open(config);
  }

  /** Adds the settings that all consumers of the workload share, and opens a consumer. */
  static KafkaConsumer<byte[], byte[]> open(Map<String, Object> config) {
    config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    config.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, API_TIMEOUT_MILLIS);
    config.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, FETCH_WAIT_MILLIS);
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  static KafkaSource member(WorkloadContext shared, KafkaLoad.Protocol protocol, String clientId) {
    Map<String, Object> config = KafkaClients.config(shared, clientId);
    config.putAll(protocol.config());
    config.put(ConsumerConfig.GROUP_ID_CONFIG, protocol.groupId());
    config.put(
        ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG,
        (int) MemberClient.POLL_INTERVAL_MAX.toMillis());
    config.put(ConsumerConfig.FETCH_MIN_BYTES_CONFIG, MEMBER_FETCH_BYTES_MIN);
    return new KafkaSource(config);
  }

  /** A consumer without a group, which starts at these offsets. */
  static KafkaSource assigned(
      WorkloadContext shared, String clientId, Map<TopicPartition, Long> offsets) {
    KafkaSource source = new KafkaSource(KafkaClients.config(shared, clientId));
    source.consumer.assign(toKafka(offsets.keySet()));
    offsets.forEach((partition, offset) -> source.consumer.seek(toKafka(partition), offset));
    return source;
  }

  @Override
  public void subscribe(List<String> topics, Rebalances listener) {
    consumer.subscribe(
        topics,
        new ConsumerRebalanceListener() {
          @Override
          public void onPartitionsAssigned(
              Collection<org.apache.kafka.common.TopicPartition> partitions) {
            listener.assigned(fromKafka(partitions));
          }

          @Override
          public void onPartitionsRevoked(
              Collection<org.apache.kafka.common.TopicPartition> partitions) {
            listener.revoked(fromKafka(partitions));
          }

          @Override
          public void onPartitionsLost(
              Collection<org.apache.kafka.common.TopicPartition> partitions) {
            listener.lost(fromKafka(partitions));
          }
        });
  }

  @Override
  public List<Polled> poll(Duration timeout) {
    List<Polled> polled = new ArrayList<>();
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(timeout)) {
      polled.add(
          new Polled(
              new TopicPartition(record.topic(), record.partition()),
              record.offset(),
              record.value()));
    }
    return polled;
  }

  @Override
  public long position(TopicPartition partition) {
    return consumer.position(toKafka(partition));
  }

  @Override
  public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions) {
    return fromKafka(consumer.beginningOffsets(toKafka(partitions)));
  }

  Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, Duration timeout) {
    return fromKafka(consumer.endOffsets(toKafka(partitions), timeout));
  }

  @Override
  public void commit(Map<TopicPartition, Long> offsets) {
    Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> commit = new HashMap<>();
    offsets.forEach(
        (partition, offset) -> commit.put(toKafka(partition), new OffsetAndMetadata(offset)));
    consumer.commitSync(commit);
  }

  @Override
  public long generation() {
    return consumer.groupMetadata().generationId();
  }

  /** With KIP-848, a background thread queues the callbacks, and leaves and rejoins by itself. */
  @Override
  public boolean reportsStaleAssignments() {
    return consumerProtocol;
  }

  @Override
  public void close() {
    consumer.close();
  }

  static org.apache.kafka.common.TopicPartition toKafka(TopicPartition partition) {
    return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
  }

  private static List<org.apache.kafka.common.TopicPartition> toKafka(
      Collection<TopicPartition> partitions) {
    return partitions.stream().map(KafkaSource::toKafka).toList();
  }

  private static TopicPartition fromKafka(org.apache.kafka.common.TopicPartition partition) {
    return new TopicPartition(partition.topic(), partition.partition());
  }

  private static List<TopicPartition> fromKafka(
      Collection<org.apache.kafka.common.TopicPartition> partitions) {
    return partitions.stream().map(KafkaSource::fromKafka).toList();
  }

  private static Map<TopicPartition, Long> fromKafka(
      Map<org.apache.kafka.common.TopicPartition, Long> offsets) {
    Map<TopicPartition, Long> converted = new HashMap<>();
    offsets.forEach((partition, offset) -> converted.put(fromKafka(partition), offset));
    return converted;
  }
}
