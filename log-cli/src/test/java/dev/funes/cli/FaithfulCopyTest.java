package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.DatedBatches;
import dev.funes.client.LogPosition;
import dev.funes.client.MirrorInfo;
import dev.funes.client.NewQueue;
import dev.funes.client.QueueSettings;
import dev.funes.client.TopicSettings;
import dev.funes.log.PartitionLog;
import dev.funes.record.Compression;
import dev.funes.record.LogRecord;
import dev.funes.record.MirroredBatches;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Copies keep the codec, the size and the age of their source's batches. The source is a Funes
 * cluster, or the Kafka broker in the property {@code kafka.peer}.
 */
@Timeout(180)
@Tag("cluster")
class FaithfulCopyTest {
  private static final long JULY_1969 = -14_182_940_000L;
  private static final String KAFKA = System.getProperty("kafka.peer");

  @RegisterExtension
  static final FunesCluster SOURCE = FunesCluster.ofNodes(1).withListener("kafka");

  @RegisterExtension
  static final FunesCluster TARGET = FunesCluster.ofNodes(1).withListener("kafka");

  private static MirrorSide source;
  private static Admin admin;
  private final Cli cli = new Cli(TARGET.addresses());

  @BeforeAll
  static void connect() {
    source = new MirrorSide(KAFKA == null ? SOURCE.addresses("kafka") : KAFKA);
    admin = Admin.open(ClientConfig.builder().servers(TARGET.addresses()).build());
  }

  @AfterAll
  static void disconnect() {
    source.close();
    admin.close();
  }

  @Test
  void aMirrorAndItsForkHaveTheSizeAndTheAgeOfTheSource() throws Exception {
    long timestamp = System.currentTimeMillis() - Duration.ofMinutes(50).toMillis();
    source.create("events", 1, Map.of("retention.ms", "3600000", "retention.bytes", "-2"));
    try (var producer = source.producer(Map.of("compression.type", "gzip"))) {
      for (int i = 0; i < 5_000; i++) {
        var _ = producer.send(new ProducerRecord<>("events", 0, timestamp, null, "event " + i));
      }
    }
    // Funes counts from the append, so its copy must not expire by the old timestamps.
    long appended =
        KAFKA == null ? log(SOURCE, "events").segments().getLast().lastAppendMillis() : timestamp;

    cli.run(mirror("events", "run", "--once")).succeeded();
    cli.run("topic", "fork", "events", "forked").succeeded();

    for (String copy : List.of("events", "forked")) {
      assertThat(log(TARGET, copy).sizeBytes()).isEqualTo(sourceBytes("events"));
      assertThat(log(TARGET, copy).retentionStart(appended + 3_600_000)).isZero();
      assertThat(log(TARGET, copy).retentionStart(appended + 3_600_001)).isEqualTo(5_000);
    }
  }

  @Test
  void aTopicThatExpandsBeyondTheHeapIsCopiedAndVerified() throws Exception {
    source.create("documents", 1, Map.of());
    String document = "x".repeat(2_800_000);
    try (var producer =
        source.producer(Map.of("compression.type", "zstd", "max.request.size", 3 << 20))) {
      for (int i = 0; i < 120; i++) {
        var _ = producer.send(new ProducerRecord<>("documents", document));
      }
    }

    for (String[] arguments :
        List.of(mirror("documents", "run", "--once"), mirror("documents", "verify"))) {
      List<String> command = new ArrayList<>(Cli.commandLine(arguments));
      command.add(command.indexOf(Funes.class.getName()), "-Xmx160m");
      command.addAll(List.of("-s", TARGET.addresses()));
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.waitFor()).as(output).isZero();
    }

    assertThat(log(TARGET, "documents").endOffset()).isEqualTo(120);
  }

  @Test
  void aForkKeepsThePositionsOfGroupsAndTheOldRecordsOfAQueue() {
    MirrorInfo jobs = from1969("jobs", 1_000);
    admin.mirrors().copyShareGroup("workers", jobs, Map.of(0, 2L), Map.of(), false);
    admin.commitOffsets(
        "audit", List.of(CommittedOffset.of(new dev.funes.client.TopicPartition("jobs", 0), 3)));
    admin
        .queues()
        .create(
            NewQueue.named("jobs")
                .withClaimOnTopic()
                .withSettings(QueueSettings.DEFAULTS.withDeliveriesMax(7))
                .withStartOffsets(List.of(1L)));
    admin.trimTopic("jobs", Map.of(0, new LogPosition.At(1)), false);
    admin.mirrors().release(jobs);

    Cli.Result refused = cli.run("topic", "fork", "jobs", "trial");
    assertThat(refused.err()).contains("the fork trial stays read-only", "--queue");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.USAGE);
    cli.run(
            "topic fork jobs trial --queue jobs -g workers --as-group w2 -g audit --as-group a2"
                .split(" "))
        .succeeded();

    assertThat(admin.committedOffsets("a2", List.of("trial")))
        .map(CommittedOffset::offset)
        .containsExactly(3L);
    assertThat(admin.queues().list("trial"))
        .map(each ->
            each.info().shareGroup()
                + " "
                + admin.queues().describe(each.info().name()).partitions().getFirst().startOffset())
        .containsExactlyInAnyOrder("null 1", "w2 2");
    assertThat(admin.queues().describe("trial").summary().info().settings().deliveriesMax())
        .isEqualTo(7);
  }

  @Test
  void aReplayKeepsCodecAndTimestampsAndDoesNotOverflowItsTargetUnasked() {
    admin.mirrors().release(from1969("history", MirroredBatches.UNKNOWN_TIME));
    admin.createTopic("small", 1, TopicSettings.DEFAULTS.withRetentionBytes(50));

    cli.run("replay", "history", "--into", "small")
        .failedWith(ExitCode.USAGE, "retention.bytes of 50");
    cli.run("replay", "history", "--into", "small", "--allow-data-loss").succeeded();

    List<RecordBatch> copied = new ArrayList<>();
    admin.mirrors().read(admin.topic("small"), 0, 0, 3, read -> copied.addAll(read.batches()));
    assertThat(copied).map(RecordBatch::compression).containsExactly(Compression.GZIP);
    assertThat(copied.getFirst().records(1 << 20))
        .map(LogRecord::timestampMillis)
        .containsOnly(JULY_1969);
  }

  /** Returns a mirror with three records in a gzip batch. */
  private static MirrorInfo from1969(String topic, long appendMillis) {
    var builder = new RecordBatchBuilder(Compression.GZIP, 1 << 20);
    for (int i = 0; i < 3; i++) {
      builder.append(JULY_1969, null, new byte[500], List.of());
    }
    MirrorInfo mirror = admin.mirrors().create(topic, "test", "test", List.of(0L));
    admin
        .mirrors()
        .append(
            mirror,
            0,
            0,
            new DatedBatches(RecordBatch.split(builder.build()), List.of(appendMillis), false));
    return mirror;
  }

  private static String[] mirror(String topic, String... command) {
    return Stream.of(
            List.of("mirror"),
            List.of(command),
            List.of("--from-kafka", source.address(), "--topics", topic))
        .flatMap(List::stream)
        .toArray(String[]::new);
  }

  private static long sourceBytes(String topic) throws Exception {
    int broker = source.admin().describeCluster().nodes().get().iterator().next().id();
    var directories =
        source.admin().describeLogDirs(List.of(broker)).allDescriptions().get().get(broker);
    return directories
        .values()
        .iterator()
        .next()
        .replicaInfos()
        .get(new TopicPartition(topic, 0))
        .size();
  }

  private static PartitionLog log(FunesCluster cluster, String topic) {
    var replica = cluster.node(1).replica();
    return replica.log(replica.view().topic(topic).partition(0));
  }
}
