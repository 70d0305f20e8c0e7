package dev.funes.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.fault.RealNodes;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** MirrorMaker 2, with the configuration that Funes ships, copies topics and group offsets. */
@Tag("slow")
@Tag("ecosystem")
@Timeout(600)
final class MirrorMakerTest {
  private static final Path CONFIG = Path.of("../deploy/mirror-maker/mirror.properties");
  private static final String TOPIC = "payments";
  private static final String GROUP = "billing";
  private static final int PARTITIONS = 2;
  private static final int RECORDS_PER_ROUND = 200;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void migratesFromKafka() throws Exception {
    try (KafkaBroker kafka = new KafkaBroker(directory)) {
      mirror(kafka.access());
    }
  }

  @Test
  void mirrorsAnotherFunesCluster() throws Exception {
    try (RealNodes site =
        RealNodes.withKafka(1, Files.createDirectory(directory.resolve("source")))) {
      site.startAll();
      mirror(new KafkaAccess(site.kafkaServers()));
    }
  }

  private void mirror(KafkaAccess source) throws Exception {
    try (RealNodes nodes =
        RealNodes.withKafka(3, Files.createDirectory(directory.resolve("target")))) {
      nodes.startAll();
      KafkaAccess target = new KafkaAccess(nodes.kafkaServers());
      source.create(TOPIC, PARTITIONS, Map.of("retention.ms", "123456789"));
      source.create("accounts", 1, Map.of("cleanup.policy", "compact"));
      produce(source, 0);
      consume(source);
      try (KafkaProcess mirror = mirrorMaker(source, target)) {
        awaitEqual(source, target, mirror);
        produce(source, 1);
        mirror.kill();
        nodes.kill(2);
        mirror.start();
        produce(source, 2);
        awaitEqual(source, target, mirror);

        consume(source);
        patiently(mirror).untilAsserted(() -> assertThat(unread(target)).isEmpty());
        produce(source, 3);
        awaitEqual(source, target, mirror);
      }
      assertThat(unread(target)).hasSize(RECORDS_PER_ROUND).isEqualTo(unread(source));
      assertThat(config(target, TOPIC, "retention.ms")).isEqualTo("123456789");
      assertThat(config(target, "accounts", "cleanup.policy")).isEqualTo("compact");
    }
  }

  /** Commits one transaction, after an aborted one whose records must not be copied. */
  private static void produce(KafkaAccess cluster, int round) {
    try (KafkaProducer<String, String> producer =
        cluster.producer(Map.of("transactional.id", "shop"))) {
      producer.initTransactions();
      producer.beginTransaction();
      var _ = producer.send(new ProducerRecord<>(TOPIC, "key", "aborted"));
      producer.flush();
      producer.abortTransaction();
      producer.beginTransaction();
      for (int i = 0; i < RECORDS_PER_ROUND; i++) {
        var headers = new RecordHeaders().add("round", new byte[] {(byte) round});
        var _ =
            producer.send(
                new ProducerRecord<>(TOPIC, i % PARTITIONS, "key-" + i, round + "/" + i, headers));
      }
      var _ =
          producer.send(
              new ProducerRecord<>("accounts", "account-" + round, round == 1 ? null : "open"));
      producer.commitTransaction();
    }
  }

  /** Commits the group's offsets after the last record. */
  private static void consume(KafkaAccess cluster) throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    cluster
        .read(TOPIC)
        .forEach(each ->
            offsets.put(
                new TopicPartition(TOPIC, each.partition()),
                new OffsetAndMetadata(each.offset() + 1)));
    try (Admin admin = cluster.admin()) {
      admin.alterConsumerGroupOffsets(GROUP, offsets).all().get();
    }
  }

  /** The records that the group would read next. */
  private static List<String> unread(KafkaAccess cluster) throws Exception {
    try (Admin admin = cluster.admin()) {
      Map<TopicPartition, OffsetAndMetadata> committed =
          admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get();
      return contents(
          cluster.read(TOPIC).stream()
              .filter(each -> {
                OffsetAndMetadata next = committed.get(new TopicPartition(TOPIC, each.partition()));
                return next == null || each.offset() >= next.offset();
              }));
    }
  }

  private static void awaitEqual(KafkaAccess source, KafkaAccess target, KafkaProcess mirror) {
    for (String topic : List.of(TOPIC, "accounts")) {
      patiently(mirror)
          .untilAsserted(() ->
              assertThat(contents(target.read(topic).stream()))
                  .isNotEmpty()
                  .isEqualTo(contents(source.read(topic).stream())));
    }
  }

  /** Everything but the offsets, by partition and in order. */
  private static List<String> contents(Stream<ConsumerRecord<String, String>> records) {
    return records
        .sorted(Comparator.comparingInt(ConsumerRecord::partition))
        .map(each ->
            "%d %d %s=%s %s"
                .formatted(
                    each.partition(),
                    each.timestamp(),
                    each.key(),
                    each.value(),
                    List.of(each.headers().toArray())))
        .toList();
  }

  private static String config(KafkaAccess cluster, String topic, String name) throws Exception {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    try (Admin admin = cluster.admin()) {
      return admin.describeConfigs(List.of(resource)).all().get().get(resource).get(name).value();
    }
  }

  private KafkaProcess mirrorMaker(KafkaAccess source, KafkaAccess target) throws IOException {
    String overrides =
        """
        source.bootstrap.servers = %s
        target.bootstrap.servers = %s
        listeners = http://127.0.0.1:%d
        plugin.discovery = service_load
        target.scheduled.rebalance.max.delay.ms = 0
        # The source has one broker.
        offset-syncs.topic.replication.factor = 1
        source.config.storage.replication.factor = 1
        source.offset.storage.replication.factor = 1
        source.status.storage.replication.factor = 1
        """
            .formatted(source.servers(), target.servers(), FreePorts.pick(1).getFirst());
    return new KafkaProcess(
        directory.resolve("mirror.log"),
        "org.apache.kafka.connect.mirror.MirrorMaker",
        Files.writeString(
            directory.resolve("mirror.properties"), Files.readString(CONFIG) + overrides));
  }

  private static ConditionFactory patiently(KafkaProcess mirror) {
    return await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(1))
        .failFast(mirror::assertRunning);
  }
}
