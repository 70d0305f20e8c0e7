package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.log.PartitionLog;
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
 * Mirrors and forks keep the size and the age of their source's batches. The source is a Funes
 * cluster, or the Kafka broker in the property {@code kafka.peer}.
 */
@Timeout(180)
@Tag("cluster")
class FaithfulCopyTest {
  private static final String KAFKA = System.getProperty("kafka.peer");

  @RegisterExtension
  static final FunesCluster SOURCE = FunesCluster.ofNodes(1).withListener("kafka");

  @RegisterExtension
  static final FunesCluster TARGET = FunesCluster.ofNodes(1).withListener("kafka");

  private static MirrorSide source;
  private final Cli cli = new Cli(TARGET.addresses());

  @BeforeAll
  static void connect() {
    source = new MirrorSide(KAFKA == null ? SOURCE.addresses("kafka") : KAFKA);
  }

  @AfterAll
  static void disconnect() {
    source.close();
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
