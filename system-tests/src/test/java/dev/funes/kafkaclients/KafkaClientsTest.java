package dev.funes.kafkaclients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.Producer;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.compatibility.Distribution;
import dev.funes.readme.ShellSession;
import dev.funes.record.Compression;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unmodified Kafka clients and tools share topics, groups and offsets with the funes command. */
@Tag("slow")
final class KafkaClientsTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3).withListener("kafka").withInitialRebalanceDelayMillis(0);

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String TOOLS = "org.apache.kafka.tools.";
  private static final String TOPICS = TOOLS + "TopicCommand";
  private static final String GROUPS = TOOLS + "consumer.group.ConsumerGroupCommand";
  private static final String CONFIGS = TOOLS + "ConfigCommand";
  private static final String SHARE_GROUPS = TOOLS + "consumer.group.ShareGroupCommand";

  private static final List<Compression> ALL_CODECS = List.of(Compression.values());

  /** The other codecs need further packages in Python and JavaScript. */
  private static final List<Compression> BUILT_IN_CODECS =
      List.of(Compression.NONE, Compression.GZIP);

  private static Admin admin;

  @TempDir Path scratch;
  private ShellSession shell;

  /** The topics are compacted while the first tests run. */
  @BeforeAll
  static void createCompactedTopics() {
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    admin = Admin.open(config);
    try (Producer producer = Producer.open(config)) {
      for (String name :
          List.of("java-2-tx", "java-3-tx", "java-4-tx", "librdkafka-tx", "kafkajs-tx")) {
        compacted(name).create(admin, producer);
      }
    }
  }

  @AfterAll
  static void closeAdmin() {
    admin.close();
  }

  @BeforeEach
  void openShell() throws IOException {
    Map<String, String> environment =
        Map.of(
            "JAVA_HOME", System.getProperty("java.home"),
            "PATH", Distribution.launcher().getParent() + ":" + System.getenv("PATH"),
            "FUNES_SERVER", CLUSTER.addresses(),
            "BROKERS", CLUSTER.addresses("kafka"),
            "SCRATCH", scratch.toString());
    shell = new ShellSession(Client.DIRECTORY, scratch, environment);
    // A leadership transfer can make a client without idempotence write or read a record twice.
    CLUSTER.awaitPreferredLeaders();
  }

  @AfterEach
  void closeShell() {
    shell.close();
  }

  @Test
  void java2ProducesAndResumesInAGroup() throws Exception {
    roundTrip(Client.jvm("java-2"), "JavaRoundTrip.java", "java-2");
  }

  @Test
  void java3ProducesAndResumesInAGroup() throws Exception {
    roundTrip(Client.jvm("java-3"), "JavaRoundTrip.java", "java-3");
  }

  @Test
  void java4ProducesAndResumesInAGroup() throws Exception {
    roundTrip(Client.jvm("java-4"), "JavaRoundTrip.java", "java-4");
  }

  @Test
  void java4RejectsInAShareGroupAndReadsTheDeadLetter() throws Exception {
    createShareTopics("java-4-share");

    assertThat(
            shell.run(
                Client.jvm("java-4").require() + " JavaShareGroup.java $BROKERS java-4-share"))
        .containsExactly("bad");
    assertThat(committed("dlq.java-4-share")).isOne();
  }

  @Test
  void springProducesAndResumesInAGroup() throws Exception {
    roundTrip(Client.jvm("spring"), "SpringRoundTrip.java", "spring");
  }

  @Test
  void pythonProducesAndResumesInAGroup() throws Exception {
    roundTrip(Client.PYTHON, "round_trip.py", "python");
  }

  @Test
  void kafkajsProducesAndResumesInAGroup() throws Exception {
    roundTrip(Client.KAFKAJS, "round-trip.js", "kafkajs");
  }

  @ParameterizedTest
  @ValueSource(strings = {"java-2", "java-3", "java-4"})
  void javaCommitsAndAbortsWhileItsCoordinatorMoves(String profile) throws Exception {
    transactions(Client.jvm(profile), "JavaTransactions.java", profile + "-tx");
  }

  @Test
  void librdkafkaCommitsAndAbortsWhileItsCoordinatorMoves() throws Exception {
    transactions(Client.LIBRDKAFKA, "transactions.py", "librdkafka-tx");
  }

  @Test
  void kafkajsCommitsAndAborts() throws Exception {
    transactions(Client.KAFKAJS, "transactions.js", "kafkajs-tx");
  }

  @ParameterizedTest
  @ValueSource(strings = {"java-2", "java-3", "tools"})
  void javaGetsPastTheGapsOfAMirror(String profile) throws Exception {
    follow(Client.jvm(profile), "JavaFollow.java", profile + "-mirror", ALL_CODECS);
  }

  @Test
  void librdkafkaGetsPastTheGapsOfAMirror() throws Exception {
    follow(Client.LIBRDKAFKA, "follow_librdkafka.py", "librdkafka-mirror", ALL_CODECS);
  }

  @Test
  void pythonGetsPastTheGapsOfAMirror() throws Exception {
    follow(Client.PYTHON, "follow.py", "python-mirror", BUILT_IN_CODECS);
  }

  @Test
  void kafkajsGetsPastTheGapsOfAMirror() throws Exception {
    follow(Client.KAFKAJS, "follow.js", "kafkajs-mirror", BUILT_IN_CODECS);
  }

  @Test
  void kcatStopsAtTheEndOfAMirrorAndResumesInsideAGap() throws Exception {
    String kcat = Client.KCAT.require() + " -b $BROKERS -m 60 -C -t kcat-mirror -e -f '%o %k\\n'";
    var mirror = new MirrorWithGaps(admin, CLUSTER.addresses(), "kcat-mirror", ALL_CODECS);
    assertThat(shell.run(kcat)).isEqualTo(mirror.lines());

    long insideGap = mirror.end() - 10;
    mirror.append(Compression.NONE, 2, 0);
    assertThat(shell.run(kcat + " -o " + insideGap)).containsExactly(mirror.lines().getLast());
  }

  @Test
  void funesReplaysWhatKcatWritesWithEveryCodec() throws Exception {
    String kcat = Client.KCAT.require() + " -b $BROKERS -m 60";
    List<String> expected = new ArrayList<>();
    for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
      // librdkafka sends a batch uncompressed unless compression makes it smaller.
      String value = codec.repeat(100);
      shell.run(
          "echo %1$s:%2$s | %3$s -P -t codecs -K : -H from=kcat -z %1$s -X enable.idempotence=true"
              .formatted(codec, value, kcat));
      expected.add(codec + " from=kcat " + value);
    }

    assertThat(shell.run("funes replay codecs -f '%k %h %v\\n'")).isEqualTo(expected);
    assertThat(shell.run(kcat + " -C -t codecs -e -f '%k %h %s\\n'")).isEqualTo(expected);
  }

  @Test
  void funesDescribesAndRewindsAGroupOfKcat() throws Exception {
    String member =
        Client.KCAT.require()
            + " -b $BROKERS -G readers -u -X client.id=reader -X auto.offset.reset=earliest";
    shell.run("funes topic create letters --partitions 2");
    shell.run("printf 'a\\nb\\nc\\n' | funes produce letters");

    shell.run(member + " letters >\"$SCRATCH/read\" & member=$!");
    eventually(
        () -> assertThat(shell.run("sort \"$SCRATCH/read\"")).containsExactly("a", "b", "c"));
    JsonNode group = shell.json("funes group describe readers").getFirst();
    assertThat(group.required("state").asText()).isEqualTo("stable");
    assertThat(group.required("partitions").findValuesAsText("member"))
        .hasSize(2)
        .allSatisfy(id -> assertThat(id).startsWith("reader"));
    shell.run("kill $member && wait $member");
    assertThat(committed("readers")).isEqualTo(3);

    shell.run("funes offsets reset readers --to start --yes");
    assertThat(shell.run(member + " -c 3 letters")).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void kafkasToolsAdministerATopic() throws Exception {
    tool(TOPICS, "--create --topic tools --partitions 1 --config retention.ms=7200000");
    tool(TOPICS, "--alter --topic tools --partitions 2");
    tool(CONFIGS, "--alter --topic tools --add-config segment.ms=3600000");
    assertThat(String.join("\n", tool(TOPICS, "--describe --topic tools")))
        .contains("PartitionCount: 2", "ReplicationFactor: 3", "Partition: 1")
        .contains("retention.ms=7200000", "segment.ms=3600000");
    assertThat(String.join("\n", tool(CONFIGS, "--describe --topic tools")))
        .contains("retention.ms=7200000", "segment.ms=3600000");

    shell.run("seq 10 | funes produce tools -p 0");
    Files.writeString(
        scratch.resolve("trim.json"),
        "{\"version\":1,\"partitions\":[{\"topic\":\"tools\",\"partition\":0,\"offset\":4}]}");
    assertThat(tool(TOOLS + "DeleteRecordsCommand", "--offset-json-file \"$SCRATCH/trim.json\""))
        .anyMatch(line -> line.endsWith("low_watermark: 4"));
    assertThat(tool(TOOLS + "GetOffsetShell", "--topic tools --time earliest"))
        .containsExactly("tools:0:4", "tools:1:0");

    JsonNode logDirs =
        JSON.readTree(tool(TOOLS + "LogDirsCommand", "--describe --topic-list tools").getLast());
    assertThat(logDirs.required("brokers"))
        .hasSize(3)
        .allSatisfy(broker -> assertThat(broker.findValuesAsText("partition")).contains("tools-0"));

    tool(TOPICS, "--delete --topic tools");
    assertThat(String.join("\n", shell.run("funes topic list"))).doesNotContain("tools");
  }

  @Test
  void kafkasToolsProduceConsumeAndResetAGroup() throws Exception {
    Files.writeString(scratch.resolve("input"), "a\nb\nc\n");
    tool(
        TOOLS + "ConsoleProducer",
        "--topic console --request-timeout-ms 30000 --message-send-max-retries 100 <\"$SCRATCH/input\"");
    assertThat(
            tool(
                TOOLS + "consumer.ConsoleConsumer",
                "--topic console --group console --from-beginning --max-messages 3"))
        .containsExactly("a", "b", "c");

    assertThat(tool(GROUPS, "--list")).contains("console");
    assertThat(tool(GROUPS, "--describe --group console"))
        .anyMatch(line -> line.matches("console +console +0 +3 +3 +0 .*"));
    tool(GROUPS, "--reset-offsets --group console --topic console --to-offset 1 --execute");
    assertThat(committed("console")).isEqualTo(1);

    shell.run("funes offsets reset console --to end --yes");
    assertThat(committed("console")).isEqualTo(3);
    shell.run("funes offsets undo console --yes");
    assertThat(committed("console")).isEqualTo(1);
  }

  @Test
  void kafkasToolsGiveAShareGroupADeadLetterTopicAndResetIt() throws Exception {
    createShareTopics("jobs");
    tool(
        CONFIGS,
        "--alter --group jobs --add-config share.auto.offset.reset=earliest,errors.deadletterqueue.topic.name=dlq.jobs");

    assertThat(
            tool(
                TOOLS + "consumer.ConsoleShareConsumer",
                "--topic jobs --group jobs --reject --max-messages 1"))
        .containsExactly("bad");
    eventually(() ->
        assertThat(shell.run("funes consume dlq.jobs -e -f '%h\\n'"))
            .anyMatch(line -> line.contains("__dlq.errors.group=jobs")));

    assertThat(
            tool(SHARE_GROUPS, "--reset-offsets --group jobs --topic jobs --to-offset 0 --execute"))
        .anyMatch(line -> line.matches("jobs +jobs +0 +0 *"));
    assertThat(tool(TOOLS + "FeatureCommand", "describe"))
        .anyMatch(line -> line.matches("Feature: share.version.*FinalizedVersionLevel: 2.*"));
  }

  /** Creates a topic with the record "bad", and a dead-letter topic for it. */
  private void createShareTopics(String name) throws Exception {
    shell.run("funes topic create %s --partitions 1".formatted(name));
    shell.run("echo bad | funes produce " + name);
    shell.run("funes topic create dlq." + name);
    shell.run(
        "funes topic alter dlq.%s --config errors.deadletterqueue.group.enable=true"
            .formatted(name));
  }

  /**
   * Runs a program that creates the topic {@code name} with three partitions, and then twice
   * produces 50 records and consumes them with a new member of the group {@code name}. It prints
   * each record as "partition offset key value".
   */
  private void roundTrip(Client client, String program, String name) throws Exception {
    List<String> consumed =
        shell.run("%s %s $BROKERS %s".formatted(client.require(), program, name));

    assertThat(consumed)
        .map(line -> line.split(" ", 3)[2])
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 100).mapToObj(i -> "key-" + i + " value-" + i).toList());
    assertThat(consumed.stream().map(line -> line.split(" ", 2)[0]).distinct()).hasSize(3);
    assertThat(shell.run("funes consume " + name + " -e -f '%p %o %k %v\\n'"))
        .containsExactlyInAnyOrderElementsOf(consumed);
    assertThat(committed(name)).isEqualTo(100);
  }

  /**
   * Runs a program that uses {@code name} as its transactional id, topic and group. It commits two
   * transactions and aborts one, each with a record for every partition and an offset. It reads
   * them and a compacted topic, and then commits and reads one more record in every partition of
   * both topics.
   *
   * <p>A program may create a file before its first commit and wait until it is deleted. The
   * coordinator then moves, so that EndTxn arrives on another connection.
   */
  private void transactions(Client client, String program, String name) throws Exception {
    String command = client.require();
    admin.createTopic(name, 3, TopicSettings.DEFAULTS);
    eventually(() ->
        assertThat(CLUSTER.nodes())
            .allMatch(node -> compacted(name).isCompactedOn(node.replica())));
    Path pause = scratch.resolve("pause");
    var output =
        new FutureTask<>(() ->
            shell.run("%s %s $BROKERS %s \"$SCRATCH/pause\"".formatted(command, program, name)));
    Thread.ofVirtual().start(output);
    eventually(() -> assertThat(Files.exists(pause) || output.isDone()).isTrue());
    if (Files.exists(pause)) {
      moveCoordinator(name);
      Files.delete(pause);
    }

    List<String> expected = new ArrayList<>();
    for (String record : List.of("0 1 b", "0 3 a2", "0 5 last")) {
      expected.add(compacted(name).name() + " " + record);
    }
    for (int partition = 0; partition < 3; partition++) {
      for (String record : List.of("0 first", "2 second", "6 last")) {
        expected.add(name + " " + partition + " " + record);
      }
    }
    assertThat(output.get()).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(committed(name)).isEqualTo(2);
  }

  /**
   * Runs a program that reads the topic {@code name} until it is killed. It prints each record as
   * "offset key", and its progress as "position offset".
   */
  private void follow(Client client, String program, String name, List<Compression> codecs)
      throws Exception {
    String command = client.require();
    var mirror = new MirrorWithGaps(admin, CLUSTER.addresses(), name, codecs);
    Path output = Files.createFile(scratch.resolve("read"));
    shell.run("%s %s $BROKERS %s >\"$SCRATCH/read\" &".formatted(command, program, name));
    ThrowingRunnable isAtEnd =
        () -> assertThat(Files.readAllLines(output)).contains("position " + mirror.end());

    eventually(isAtEnd);
    mirror.append(Compression.NONE, 1);
    eventually(isAtEnd);
    mirror.append(Compression.NONE, 1, 0);
    eventually(isAtEnd);

    assertThat(Files.readAllLines(output))
        .filteredOn(line -> !line.startsWith("position "))
        .isEqualTo(mirror.lines());
  }

  private static TopicWithFillers compacted(String name) {
    return new TopicWithFillers(name + "-compacted");
  }

  private static void moveCoordinator(String transactionalId) {
    Placement placement = CLUSTER.node(1).replica().placement();
    RaftGroupId group = placement.raftGroupOfTransactionalId(transactionalId);
    int next = placement.preferredLeader(group).value() % 3 + 1;
    admin.transferLeader(group.value(), next);
    awaitLeader(group, next);
  }

  private static void awaitLeader(RaftGroupId group, int node) {
    eventually(() -> assertThat(CLUSTER.node(node).replica().status(group).leaderReady()).isTrue());
  }

  /** Runs the main class behind one of Kafka's scripts, such as {@code kafka-topics.sh}. */
  private List<String> tool(String mainClass, String arguments) throws Exception {
    return shell.run(
        "%s %s --bootstrap-server $BROKERS %s"
            .formatted(Client.jvm("tools").require(), mainClass, arguments));
  }

  /** Returns the sum of a group's committed offsets. */
  private static long committed(String group) {
    return admin.committedOffsets(group).stream().mapToLong(CommittedOffset::offset).sum();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .untilAsserted(assertion);
  }
}
