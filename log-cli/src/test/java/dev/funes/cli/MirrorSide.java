package dev.funes.cli;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One side of a mirror, as Kafka's clients see it. */
record MirrorSide(String address, Admin admin) implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(90);

  MirrorSide(String address) {
    this(address, Admin.create(Map.<String, Object>of("bootstrap.servers", address)));
  }

  void create(String topic, int partitions, Map<String, String> configs) throws Exception {
    admin
        .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
        .all()
        .get();
    awaitEnd(topic, 0);
  }

  void awaitEnd(String topic, long end) {
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> offset(topic, OffsetSpec.latest()) == end);
  }

  KafkaProducer<String, String> producer(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", address);
    return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
  }

  /** Writes {@code key=value} pairs; a key alone is a tombstone. Returns the last offset. */
  long produce(String topic, int partition, String... pairs) throws Exception {
    try (var producer = producer(Map.of("max.request.size", 20 << 20))) {
      long offset = -1;
      for (String pair : pairs) {
        String[] parts = pair.split("=", 2);
        var headers = new RecordHeaders().add("h", new byte[] {1}).add("h", null);
        offset =
            producer
                .send(
                    new ProducerRecord<>(
                        topic, partition, parts[0], parts.length == 1 ? null : parts[1], headers))
                .get()
                .offset();
      }
      return offset;
    }
  }

  /** Writes one record and a marker to partition 0 for each transaction. */
  void transact(String topic, boolean... commits) throws Exception {
    long end = offset(topic, OffsetSpec.latest()) + 2L * commits.length;
    try (var producer = producer(Map.of("transactional.id", topic))) {
      producer.initTransactions();
      for (boolean commit : commits) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 0, "t", commit ? "committed" : "aborted")).get();
        if (commit) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
    awaitEnd(topic, end);
  }

  /**
   * Returns the committed records of a partition with all their fields, and then its end offset.
   */
  List<String> read(String topic, int number) {
    var partition = new TopicPartition(topic, number);
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            address,
            "isolation.level",
            "read_committed",
            "auto.offset.reset",
            "earliest",
            "allow.auto.create.topics",
            false,
            "fetch.max.wait.ms",
            5);
    List<String> records = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      await()
          .atMost(PATIENCE)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> {
            consumer
                .poll(Duration.ofMillis(20))
                .forEach(each ->
                    records.add(
                        "%d %s=%s %d %s"
                            .formatted(
                                each.offset(),
                                each.key(),
                                each.value(),
                                each.timestamp(),
                                List.of(each.headers().toArray()))));
            return consumer.position(partition) >= end;
          });
      records.add("end " + end);
    }
    return records;
  }

  long offset(String topic, OffsetSpec which) throws Exception {
    var partition = new TopicPartition(topic, 0);
    return admin.listOffsets(Map.of(partition, which)).partitionResult(partition).get().offset();
  }

  void trim(String topic, long start) throws Exception {
    admin
        .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(start)))
        .all()
        .get();
  }

  void commit(String group, String topic, long offset) throws Exception {
    admin
        .alterConsumerGroupOffsets(
            group,
            Map.of(
                new TopicPartition(topic, 0),
                new OffsetAndMetadata(offset, Optional.of(0), "note")))
        .all()
        .get();
  }

  OffsetAndMetadata committed(String group, String topic) throws Exception {
    return admin
        .listConsumerGroupOffsets(group)
        .partitionsToOffsetAndMetadata()
        .get()
        .get(new TopicPartition(topic, 0));
  }

  @Override
  public void close() {
    admin.close();
  }
}
