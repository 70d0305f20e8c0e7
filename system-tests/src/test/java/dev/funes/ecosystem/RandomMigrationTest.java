package dev.funes.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.fault.RealNodes;
import dev.funes.compatibility.Distribution;
import dev.funes.ecosystem.RandomTopic.Kind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Migrates random sources from Kafka, lets retention and compaction run on both sides, and compares
 * what Kafka's clients get. -Dfunes.seed repeats a source, and -Dfunes.sources sets their number.
 */
@Tag("slow")
@Tag("ecosystem")
final class RandomMigrationTest {
  private static final long SEED = Long.getLong("funes.seed", System.nanoTime());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path directory;

  @AutoClose private static KafkaBroker kafka;
  @AutoClose private static RealNodes nodes;
  @AutoClose private static Distribution funes;

  private final KafkaAccess source = kafka.access();
  private final KafkaAccess target = new KafkaAccess(nodes.kafkaServers());
  @AutoClose private final Admin sourceAdmin = source.admin();
  @AutoClose private final Admin targetAdmin = target.admin();

  @BeforeAll
  static void start() throws Exception {
    kafka =
        new KafkaBroker(
            directory,
            "log.initial.task.delay.ms=0",
            "log.retention.check.interval.ms=200",
            "log.cleaner.backoff.ms=500",
            "log.cleaner.max.compaction.lag.ms=2000",
            "group.share.min.heartbeat.interval.ms=500",
            "group.share.heartbeat.interval.ms=500",
            "share.coordinator.state.topic.replication.factor=1",
            "share.coordinator.state.topic.min.isr=1",
            "share.coordinator.state.topic.num.partitions=1");
    nodes = RealNodes.withKafka(1, Files.createDirectory(directory.resolve("target")));
    nodes.startAll();
    funes = new Distribution(directory);
    funes.setEnvironment("FUNES_SERVER", nodes.servers());
  }

  static LongStream seeds() {
    return LongStream.range(SEED, SEED + Integer.getInteger("funes.sources", 2));
  }

  @ParameterizedTest(name = "-Dfunes.seed={0}")
  @MethodSource("seeds")
  @Timeout(600)
  void aPromotedCopyKeepsWhatItsSourceKeeps(long seed) throws Exception {
    System.out.println("-Dfunes.seed=" + seed);
    Random random = new Random(new SplittableRandom(seed).nextLong());
    String prefix = "s" + seed + ".";
    List<RandomTopic> topics = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      topics.add(RandomTopic.create(source, prefix, kind, random));
      topics.getLast().write(source, random, true);
    }
    RandomTopic jobs = topics.getFirst();
    String workers = prefix + "workers";
    if (random.nextBoolean()) {
      source.configure(ConfigResource.Type.GROUP, workers, "share.auto.offset.reset", "earliest");
    }
    work(source, workers, jobs, random.nextInt(jobs.partitions()) + 1);
    commit(prefix + "early", topics, random);
    String from = from("s" + seed + "\\..*");
    funes.run("mirror run --once" + from);

    for (RandomTopic topic : topics) {
      change(topic, random);
    }
    funes.run("mirror run --once" + from);
    funes.run("mirror verify" + from);
    commit(prefix + "early", topics, random);
    commit(prefix + "late", topics, random);
    String output = funes.runExpecting(0, "mirror promote" + from);

    // The topic with a size limit comes after one that waits for retention.
    for (RandomTopic topic : topics.reversed()) {
      assertThat(topic.cleanUp(target)).as(topic.name()).isEqualTo(topic.cleanUp(source));
    }
    for (String group : List.of(prefix + "early", prefix + "late")) {
      assertThat(committed(targetAdmin, group)).as(group).isEqualTo(committed(sourceAdmin, group));
    }
    assertSameWork(workers, jobs, output);
  }

  @Test
  @Timeout(600)
  void eachOddityPreventsPromotionUntilItIsExcluded() throws Exception {
    Random random = new Random(SEED);
    RandomTopic sound = RandomTopic.create(source, "odd.", Kind.TRIM, random);
    RandomTopic keys = RandomTopic.create(source, "odd.", Kind.COMPACTION, random);
    source.configure(ConfigResource.Type.TOPIC, keys.name(), "delete.retention.ms", "100");
    String from = from(sound.name() + "," + keys.name());
    try (var producer = source.producer(Map.of())) {
      producer.send(new ProducerRecord<>(keys.name(), "erased", "secret")).get();
      funes.run("mirror run --once" + from);
      producer.send(new ProducerRecord<>(keys.name(), "erased", null)).get();
    }
    keys.awaitRecords(source, List::isEmpty);
    sourceAdmin
        .alterConsumerGroupOffsets(
            "windows\r", Map.of(new TopicPartition(sound.name(), 0), new OffsetAndMetadata(0)))
        .all()
        .get();
    String withoutGroup = " --exclude-group=windows?";
    String withoutTopic = " --exclude-topic=" + keys.name();
    funes.run("mirror run --once" + from + withoutGroup);

    assertThat(funes.runExpecting(1, "mirror promote" + from + withoutGroup))
        .contains("a tombstone may have expired");
    assertThat(funes.runExpecting(1, "mirror promote" + from + withoutTopic))
        .contains("group windows?: it is not copied");
    assertThat(funes.run("mirror promote" + from + withoutGroup + withoutTopic))
        .containsExactly("promoted topic " + sound.name());
  }

  private String from(String topics) {
    return " --from-kafka " + source.servers() + " --topics " + topics;
  }

  private void change(RandomTopic topic, Random random) throws Exception {
    if (topic.kind() == Kind.TRIM) {
      var start = pick(topic, random);
      sourceAdmin
          .deleteRecords(
              Map.of(
                  new TopicPartition(topic.name(), start.partition()),
                  RecordsToDelete.beforeOffset(start.offset())))
          .all()
          .get();
    }
    topic.write(source, random, false);
    // Kafka acknowledges the end of a transaction before it writes the markers.
    await()
        .atMost(RandomTopic.PATIENCE)
        .until(() ->
            sourceAdmin.listTransactions().all().get().stream()
                .allMatch(each -> each.state().name().startsWith("COMPLETE")));
  }

  private ConsumerRecord<String, String> pick(RandomTopic topic, Random random) {
    var records = topic.read(source);
    return records.get(random.nextInt(records.size()));
  }

  /** Some of the offsets lie in gaps, or before the start. */
  private void commit(String group, List<RandomTopic> topics, Random random) throws Exception {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (RandomTopic topic : topics) {
      var partition = new TopicPartition(topic.name(), random.nextInt(topic.partitions()));
      long end =
          sourceAdmin
              .listOffsets(Map.of(partition, OffsetSpec.latest()))
              .partitionResult(partition)
              .get()
              .offset();
      offsets.put(
          partition,
          new OffsetAndMetadata(Math.round(random.nextDouble() * end), "note " + random.nextInt()));
    }
    sourceAdmin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private static Map<TopicPartition, OffsetAndMetadata> committed(Admin side, String group)
      throws Exception {
    return side.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }

  /** The group skips no committed record, and repeats no more than the promotion has announced. */
  private void assertSameWork(String group, RandomTopic jobs, String output) {
    Set<String> expected = work(source, group, jobs, jobs.partitions());
    expected.retainAll(jobs.read(source).stream().map(RandomTopic::describe).toList());
    int repeated =
        Pattern.compile("up to (\\d+) records that it")
            .matcher(output)
            .results()
            .mapToInt(each -> Integer.parseInt(each.group(1)))
            .sum();

    assertThat(expected).isNotEmpty();
    assertThat(work(target, group, jobs, jobs.partitions()))
        .containsAll(expected)
        .hasSizeLessThanOrEqualTo(expected.size() + repeated);
  }

  /** Runs a member of a share group until it has reached the end of the first partitions. */
  private static Set<String> work(
      KafkaAccess side, String group, RandomTopic jobs, int partitions) {
    String end = UUID.randomUUID().toString();
    Set<String> received = new TreeSet<>();
    Set<Integer> finished = new HashSet<>();
    try (var producer = side.producer(Map.of());
        var member =
            new KafkaShareConsumer<>(
                Map.of("bootstrap.servers", side.servers(), "group.id", group),
                new StringDeserializer(),
                new StringDeserializer())) {
      member.subscribe(List.of(jobs.name()));
      await()
          .atMost(RandomTopic.PATIENCE)
          .pollInSameThread()
          .until(() -> {
            jobs.probe(producer, partitions, end);
            for (var record : member.poll(Duration.ofMillis(500))) {
              if (end.equals(record.value())) {
                finished.add(record.partition());
              } else if (!RandomTopic.PROBE.equals(record.key())) {
                received.add(RandomTopic.describe(record));
              }
            }
            return finished.size() == partitions;
          });
      member.commitSync();
    }
    return received;
  }
}
