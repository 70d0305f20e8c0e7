package dev.funes.ecosystem;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;

/** A topic with random configs, producers and records, which is read with Kafka's consumer. */
record RandomTopic(String name, Kind kind, int partitions) {
  /** The key of records that only roll segments or mark the end. They are not compared. */
  static final String PROBE = "probe";

  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
  private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  /** What deletes the records. */
  enum Kind {
    NOTHING,
    TRIM,
    SIZE,
    AGE,
    COMPACTION
  }

  static RandomTopic create(KafkaAccess source, String prefix, Kind kind, Random random)
      throws Exception {
    var topic =
        new RandomTopic(
            prefix + kind.name().toLowerCase(Locale.ROOT),
            kind,
            kind == Kind.SIZE ? 1 : random.nextInt(1, 4));
    Map<String, String> configs =
        new HashMap<>(
            switch (kind) {
              case NOTHING ->
                  Map.of("retention.ms", "-1", "retention.bytes", "-" + random.nextInt(1, 3));
              case TRIM ->
                  Map.of(
                      "message.timestamp.type",
                      random.nextBoolean() ? "CreateTime" : "LogAppendTime");
              case SIZE ->
                  Map.of(
                      "retention.bytes",
                      Integer.toString(random.nextInt(1 << 20, 3 << 20)),
                      "segment.bytes",
                      "1048576");
              case AGE -> Map.of("segment.ms", Long.toString(HOUR_MILLIS));
              case COMPACTION ->
                  Map.of("cleanup.policy", random.nextBoolean() ? "compact" : "compact,delete");
            });
    if (random.nextInt(4) == 0) {
      configs.put("compression.type", CODECS.get(random.nextInt(1, CODECS.size())));
    }
    source.create(topic.name, topic.partitions, configs);
    return topic;
  }

  /**
   * The first round exceeds a size limit, or is three hours old. Each round fills all partitions.
   */
  void write(KafkaAccess source, Random random, boolean first) throws Exception {
    // A marker has the current time, and would keep a segment of old records.
    boolean transactional = kind != Kind.AGE && random.nextBoolean();
    Map<String, Object> settings =
        new HashMap<>(
            Map.of(
                "compression.type",
                CODECS.get(random.nextInt(CODECS.size())),
                "batch.size",
                1 << random.nextInt(12, 17)));
    if (transactional) {
      settings.put("transactional.id", name);
    }
    try (var producer = source.producer(settings)) {
      if (transactional) {
        producer.initTransactions();
      }
      for (int part = 0; part < 4; part++) {
        if (transactional) {
          producer.beginTransaction();
        }
        send(producer, random, first);
        if (transactional && part > 0 && random.nextInt(3) == 0) {
          producer.abortTransaction();
        } else if (transactional) {
          producer.commitTransaction();
        }
      }
    }
  }

  private void send(KafkaProducer<String, String> producer, Random random, boolean first)
      throws Exception {
    int count = kind == Kind.SIZE && first ? 1_000 : random.nextInt(partitions, 60);
    long time = System.currentTimeMillis() - (kind == Kind.AGE && first ? 3 * HOUR_MILLIS : 0);
    List<Future<?>> sent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String key =
          kind != Kind.COMPACTION && random.nextInt(5) == 0 ? null : "k" + random.nextInt(20);
      String value =
          random.nextInt(8) == 0
              ? null
              : random
                  .ints(random.nextInt(kind == Kind.SIZE ? 500 : 5))
                  .mapToObj(Integer::toString)
                  .collect(Collectors.joining(","));
      var record =
          new ProducerRecord<>(name, i % partitions, time - random.nextInt(1_000), key, value);
      for (int header = random.nextInt(3); header > 0; header--) {
        record.headers().add("h", random.nextBoolean() ? null : new byte[] {(byte) i});
      }
      sent.add(producer.send(record));
    }
    for (Future<?> each : sent) {
      each.get();
    }
  }

  void probe(KafkaProducer<String, String> producer, int partitionCount, String value)
      throws Exception {
    for (int partition = 0; partition < partitionCount; partition++) {
      producer.send(new ProducerRecord<>(name, partition, PROBE, value)).get();
    }
  }

  /** Makes retention or compaction delete all that it may, and returns what is left. */
  List<String> cleanUp(KafkaAccess side) throws Exception {
    if (kind == Kind.AGE) {
      side.configure(
          ConfigResource.Type.TOPIC, name, "retention.ms", Long.toString(2 * HOUR_MILLIS));
      long oldest = System.currentTimeMillis() - 2 * HOUR_MILLIS;
      awaitRecords(side, records -> records.stream().allMatch(each -> each.timestamp() > oldest));
    } else if (kind == Kind.COMPACTION) {
      awaitRecords(
          side,
          records ->
              records.stream().map(each -> each.partition() + each.key()).distinct().count()
                  == records.size());
    }
    return read(side).stream().map(RandomTopic::describe).toList();
  }

  void awaitRecords(KafkaAccess side, Predicate<List<ConsumerRecord<String, String>>> condition) {
    try (var producer = side.producer(Map.of())) {
      await("the cleanup of " + name + " at " + side)
          .atMost(PATIENCE)
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> {
            probe(producer, partitions, "");
            return condition.test(read(side));
          });
    }
  }

  List<ConsumerRecord<String, String>> read(KafkaAccess side) {
    return side.read(name).stream()
        .filter(each -> !PROBE.equals(each.key()))
        .sorted(Comparator.comparingInt(ConsumerRecord::partition))
        .toList();
  }

  static String describe(ConsumerRecord<String, String> record) {
    return "%d@%d %s=%s %d %s"
        .formatted(
            record.partition(),
            record.offset(),
            record.key(),
            record.value() == null ? null : record.value().hashCode(),
            record.timestamp(),
            List.of(record.headers().toArray()));
  }
}
