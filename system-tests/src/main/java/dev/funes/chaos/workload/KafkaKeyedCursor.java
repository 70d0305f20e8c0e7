package dev.funes.chaos.workload;

import dev.funes.chaos.history.KeyedOp.Seen;
import dev.funes.client.TopicPartition;
import java.util.Map;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/** Reads with Kafka's consumer, which itself drops the records of aborted transactions. */
final class KafkaKeyedCursor implements KeyedCursor {
  private final KafkaConsumer<byte[], byte[]> consumer;

  KafkaKeyedCursor(KeyedRun run, String clientId) {
    consumer = readCommitted(KafkaClients.config(run.shared, clientId));
    consumer.assign(
        run.plan.parts().stream().map(part -> KafkaSource.toKafka(part.name())).toList());
  }

  static KafkaConsumer<byte[], byte[]> readCommitted(Map<String, Object> config) {
    config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    return KafkaSource.open(config);
  }

  @Override
  public void seek(TopicPartition partition, long offset) {
    consumer.seek(KafkaSource.toKafka(partition), offset);
  }

  @Override
  public long position(TopicPartition partition) {
    return consumer.position(KafkaSource.toKafka(partition));
  }

  @Override
  public void poll(BiConsumer<TopicPartition, Seen> each) {
    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
      each.accept(
          new TopicPartition(record.topic(), record.partition()),
          KeyedRecord.of(record).seenAt(record.offset()));
    }
  }

  @Override
  public void close() {
    consumer.close();
  }
}
