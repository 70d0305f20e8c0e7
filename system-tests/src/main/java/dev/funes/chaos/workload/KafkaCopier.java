package dev.funes.chaos.workload;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;

/**
 * Copies the input with Kafka's consumer and transactional producer. Some transactions are aborted
 * or left open after their records and offsets were sent. The consumer often returns to the
 * committed offsets, so that an offset that was committed without its records, or lost, has effect.
 */
final class KafkaCopier extends KeyedClient {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final long PAUSE_MILLIS = 200;

  private final String group = KeyedTopics.copy(ClientKind.KAFKA);

  KafkaCopier(KeyedRun run, int number) {
    super(run, "copier-kafka-" + number);
  }

  @Override
  void session() throws InterruptedException {
    Map<String, Object> config = KafkaClients.config(run.shared, name());
    config.putAll(KafkaLoad.Protocol.EAGER.config());
    config.put(ConsumerConfig.GROUP_ID_CONFIG, group);
    try (KafkaKeyedProducer producer = new KafkaKeyedProducer(run, name(), "chaos-" + name());
        KafkaConsumer<byte[], byte[]> consumer = KafkaKeyedCursor.readCommitted(config)) {
      consumer.subscribe(List.of(KeyedTopics.INPUT));
      while (!isStopped()) {
        ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
        if (polled.isEmpty()) {
          continue;
        }
        producer.begin();
        for (ConsumerRecord<byte[], byte[]> input : polled) {
          KeyedRecord record = KeyedRecord.of(input);
          var _ = producer.send(run.copyOf(group, record), record);
        }
        producer.addOffsets(consumer, polled);
        int dice = random.nextInt(100);
        if (dice < 2) {
          producer.flush();
          return;
        }
        if (dice < 15) {
          producer.flush();
          producer.abort();
        } else {
          producer.commit();
        }
        if (dice < 40) {
          seekToCommitted(consumer);
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private static void seekToCommitted(KafkaConsumer<byte[], byte[]> consumer) {
    var committed = consumer.committed(consumer.assignment());
    for (var partition : consumer.assignment()) {
      OffsetAndMetadata offset = committed.get(partition);
      consumer.seek(partition, offset == null ? 0 : offset.offset());
    }
  }
}
