package dev.funes.chaos.workload;

import dev.funes.client.TopicPartition;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends with Kafka's idempotent producer and {@code acks=all}. */
final class KafkaSender implements ProducerAdapter {
  private final KafkaProducer<byte[], byte[]> producer;

  /**
   * @param warmUp whether to connect before the first send, so that C12 does not count the time
   *     that the client and the nodes take to load Kafka's classes
   */
  KafkaSender(WorkloadContext shared, String clientId, boolean warmUp) {
    int deliveryMillis = (int) shared.settings.deliveryTimeout().toMillis();
    Map<String, Object> config = KafkaClients.config(shared, clientId);
    config.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, true);
    config.put(ProducerConfig.ACKS_CONFIG, "all");
    config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, deliveryMillis);
    config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, deliveryMillis);
    producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    if (warmUp) {
      shared.settings.topics().forEach(topic -> producer.partitionsFor(topic.name()));
    }
  }

  @Override
  public CompletableFuture<Long> send(TopicPartition partition, byte[] value) {
    return send(
        producer, new ProducerRecord<>(partition.topic(), partition.partition(), null, value));
  }

  /** Completes with the record's offset. */
  static CompletableFuture<Long> send(
      KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record) {
    CompletableFuture<Long> offset = new CompletableFuture<>();
    var _ =
        producer.send(
            record,
            (metadata, failure) -> {
              if (failure != null) {
                offset.completeExceptionally(failure);
              } else if (metadata.hasOffset()) {
                offset.complete(metadata.offset());
              } else {
                offset.completeExceptionally(
                    new IllegalStateException("acknowledged without an offset"));
              }
            });
    return offset;
  }

  @Override
  public void close() {
    producer.close();
  }
}
