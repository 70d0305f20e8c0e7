package dev.funes.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Sends the usual requests with the Kafka client, so that the AOT cache covers them. */
final class KafkaWarmUp {
  private static final int RECORDS = 60_000;
  private static final int VALUE_BYTES = 1 << 10;

  private KafkaWarmUp() {}

  static void run(String servers, String topic) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", servers, "enable.metrics.push", false);
    try (var producer =
            new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        var consumer =
            new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      byte[] value = new byte[VALUE_BYTES];
      for (int i = 0; i < RECORDS; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, value));
      }
      producer.flush();
      List<TopicPartition> partitions =
          consumer.partitionsFor(topic).stream()
              .map(each -> new TopicPartition(topic, each.partition()))
              .toList();
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      long left =
          consumer.endOffsets(partitions).values().stream().mapToLong(Long::longValue).sum();
      while (left > 0) {
        left -= consumer.poll(Duration.ofSeconds(1)).count();
      }
    }
    for (String protocol : List.of("classic", "consumer")) {
      copyInTransaction(settings, topic, protocol);
    }
  }

  private static void copyInTransaction(Map<String, Object> common, String topic, String protocol) {
    Map<String, Object> writing = new HashMap<>(common);
    writing.put("transactional.id", protocol);
    Map<String, Object> reading = new HashMap<>(common);
    reading.putAll(
        Map.of("group.id", protocol, "group.protocol", protocol, "auto.offset.reset", "earliest"));
    try (var producer =
            new KafkaProducer<>(writing, new ByteArraySerializer(), new ByteArraySerializer());
        var member =
            new KafkaConsumer<>(
                reading, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      producer.initTransactions();
      member.subscribe(List.of(topic));
      ConsumerRecords<byte[], byte[]> records;
      do {
        records = member.poll(Duration.ofSeconds(1));
      } while (records.isEmpty());
      producer.beginTransaction();
      var _ = producer.send(new ProducerRecord<>(topic, records.iterator().next().value()));
      producer.sendOffsetsToTransaction(records.nextOffsets(), member.groupMetadata());
      producer.commitTransaction();
    }
  }
}
