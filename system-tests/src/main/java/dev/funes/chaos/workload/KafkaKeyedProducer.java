package dev.funes.chaos.workload;

import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Sends keyed records with Kafka's producer, compressed, with or without transactions. */
final class KafkaKeyedProducer implements TransactionalWriter {
  private final KafkaProducer<byte[], byte[]> producer;

  KafkaKeyedProducer(KeyedRun run, String clientId, @Nullable String transactionalId) {
    int deliveryMillis = (int) KeyedRun.DELIVERY_TIMEOUT.toMillis();
    Map<String, Object> config = KafkaClients.config(run.shared, clientId);
    config.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "gzip");
    config.put(ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, deliveryMillis);
    config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, deliveryMillis);
    // JMX would reject the second producer with a client id, which fencing needs.
    config.put(ProducerConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
    if (transactionalId != null) {
      config.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
      config.put(
          ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, (int) KeyedRun.TRANSACTION_TIMEOUT.toMillis());
    }
    producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    if (transactionalId != null) {
      try {
        producer.initTransactions();
      } catch (KafkaException e) {
        producer.close(Duration.ZERO);
        throw e;
      }
    }
  }

  @Override
  public void begin() {
    producer.beginTransaction();
  }

  @Override
  public CompletableFuture<Long> send(TopicPartition partition, KeyedRecord record) {
    return KafkaSender.send(producer, record.toKafka(partition));
  }

  void addOffsets(KafkaConsumer<?, ?> consumer, ConsumerRecords<?, ?> polled) {
    producer.sendOffsetsToTransaction(polled.nextOffsets(), consumer.groupMetadata());
  }

  @Override
  public void flush() {
    producer.flush();
  }

  @Override
  public void commit() {
    producer.commitTransaction();
  }

  @Override
  public void abort() {
    producer.abortTransaction();
  }

  /** Leaves an open transaction open, as a crash does. */
  @Override
  public void close() {
    producer.close(Duration.ZERO);
  }
}
