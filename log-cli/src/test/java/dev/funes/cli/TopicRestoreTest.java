package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.LogPosition;
import dev.funes.client.NewQueue;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Schema;
import dev.funes.client.SchemaReference;
import dev.funes.client.SchemaType;
import dev.funes.client.TopicInfo;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.cluster.Topic;
import dev.funes.io.Directories;
import dev.funes.server.testing.FunesCluster;
import dev.funes.store.StoreSettings;
import dev.funes.store.backup.BackupChunks;
import dev.funes.store.backup.BackupFile;
import dev.funes.store.backup.BackupManifest;
import dev.funes.store.backup.BackupStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores topics from one backup, which was taken under load, into the same cluster. */
@Tag("cluster")
class TopicRestoreTest {
  private static final Duration WAIT = Duration.ofSeconds(90);
  private static final long GAP = 1_000_000_000;
  private static final Path STORE = temporaryDirectory();

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withObjectStore(new StoreSettings.Directory(STORE));

  private static Admin admin;
  private static BackupManifest backup;
  private static int committedBefore;

  @BeforeAll
  static void backUp() throws IOException {
    admin = Admin.open(config());
    fill();
    AtomicInteger committed = new AtomicInteger();
    AtomicBoolean stop = new AtomicBoolean();
    try (var thread = Executors.newSingleThreadExecutor();
        var slow = TransactionalProducer.open(config(), "slow");
        var quick = TransactionalProducer.open(config(), "quick")) {
      send(quick, "first").commit();
      send(quick, "aborted").abort();
      Transaction open = send(slow, "open");
      send(quick, "behind").commit();
      var load = CompletableFuture.runAsync(() -> Ledger.write(config(), committed, stop), thread);
      try {
        await().atMost(WAIT).until(() -> committed.get() > 0 || load.isDone());
        committedBefore = committed.get();
        run("backup create");
      } finally {
        stop.set(true);
      }
      load.join();
      open.close();
    }
    backup = new BackupStore(new StoreSettings.Directory(STORE).open()).list().backups().getLast();
  }

  private static void fill() {
    run("topic create table --compact --max-compaction-lag 1s");
    run("produce table -K : a:1 b:1 a:2");
    run("topic create archive --segment-bytes 1MiB --local-retention-bytes 0");
    for (int i = 0; i < 3; i++) {
      run("produce archive --compression none " + ("" + i).repeat(600_000));
    }
    run("topic create ledger -p " + Ledger.PARTITIONS);
    run("topic create payments");
    run("topic create orders -p 2 --retention 9d");
    run("produce orders -p 0 a b c d");
    run("topic trim orders -p 0 --offset 1 --yes");
    run("offsets commit shipping orders/0=3");
    run("offsets commit current orders/0=4");
    run("topic create events");
    run("produce events old");
    admin.schemas().register("unit", Schema.of(SchemaType.JSON, "{\"type\": \"integer\"}"));
    admin
        .schemas()
        .register(
            "counts-value",
            Schema.of(SchemaType.JSON, "{\"$ref\": \"unit.json\"}")
                .withReference(new SchemaReference("unit.json", "unit", 1)));
    run("topic create counts --schema counts-value");
    run("produce counts 7");
    run("queue create audit --topic events");
    admin
        .queues()
        .create(
            NewQueue.named("shared")
                .withTopic("events")
                .withAttributes(Map.of("kafka.share-group", "workers")));
    run("queue create mail --deduplicate 1h");
    run("produce mail hello");
    String declared =
        """
        queues:
          - {name: inbox, amqp: {durable: true, arguments: {x-queue-type: quorum}}}
          - {name: feed, amqp: {durable: true, arguments: {x-queue-type: stream}}}
        """;
    new Cli(CLUSTER.addresses())
        .runWithInput(declared.getBytes(UTF_8), "apply", "-", "--yes")
        .succeeded();
    run("produce inbox kept");
    run("produce feed kept");
    run("topic alter table --protect");
    var replica = CLUSTER.node(1).replica();
    Topic archive = replica.view().topic("archive");
    await().atMost(WAIT).until(() -> replica.log(archive.partition(0)).localStartOffset() == 2);
    await().atMost(WAIT).until(() -> values("table").equals(List.of("1", "2")));
  }

  @AfterAll
  static void close() throws IOException {
    admin.close();
    CLUSTER.stop(1); // It would register in the store again.
    Directories.deleteTree(STORE);
  }

  @Test
  void aDeletedTopicComesBackAndNoConsumerSkipsNewRecords() {
    List<String> before = records("orders");
    Map<String, String> configs = configs("orders");
    run("produce orders -p 0 lost lost");
    run("topic delete orders --yes");

    assertThat(restore("orders --dry-run").succeeded().text())
        .contains("partition 0: offsets 1 to 3", "retention.ms=777600000", "group shipping");
    assertThat(admin.listTopics()).map(TopicInfo::name).doesNotContain("orders");
    restore("orders --offset-gap " + GAP).succeeded();

    assertThat(records("orders")).hasSize(3).isEqualTo(before);
    assertThat(configs("orders")).isEqualTo(configs);
    assertThat(admin.committedOffsets("shipping")).map(CommittedOffset::offset).containsExactly(3L);
    assertThat(admin.committedOffsets("current"))
        .as("a group that had caught up")
        .map(CommittedOffset::offset)
        .containsExactly(GAP + 4);
    assertThat(admin.cut(List.of("orders"), new LogPosition.Start()).offsets().values())
        .containsExactly(1L, 0L);
    assertThat(admin.cut(List.of("orders"), new LogPosition.End()).offsets().values())
        .containsExactly(GAP + 4, GAP + 4);
    run("produce orders -p 0 x y z");
    // This consumer had read the lost records.
    assertThat(run("consume orders -p 0 -o 6 -e").lines()).containsExactly("x", "y", "z");
    assertThat(restore("orders").succeeded().text()).contains("already restored");
    assertThat(values("orders")).hasSize(6);

    // The default gap covers the earlier restore, so a consumer that has read z skips nothing.
    run("topic delete orders --yes");
    restore("orders").succeeded();
    run("produce orders -p 0 again");
    assertThat(run("consume orders -p 0 -e -o " + (GAP + 7)).lines()).containsExactly("again");
  }

  @Test
  void aCompactedTopicKeepsItsGapsAndItsProtection() {
    restore("table --as table-2").succeeded();

    assertThat(records("table-2")).hasSize(2).isEqualTo(records("table"));
    assertThat(attempt("topic delete table-2 --yes").err()).contains("protected");
  }

  @Test
  void onlyCommittedTransactionsAreRestored() {
    assertThat(restore("payments --as payments-2").succeeded().text()).contains("were open");
    restore("ledger --as ledger-2").succeeded();

    assertThat(values("payments-2")).containsExactly("first", "behind");
    List<String> first = run("consume ledger-2 -o start -e -p 0").lines();
    assertThat(first).hasSizeGreaterThanOrEqualTo(committedBefore);
    for (int i = 1; i < Ledger.PARTITIONS; i++) {
      assertThat(run("consume ledger-2 -o start -e -p " + i).lines()).isEqualTo(first);
    }
  }

  @Test
  void aTieredTopicResumesAfterAFailureOfTheStore() throws IOException {
    Path chunk = chunkOfSecondSegmentInTier();
    Path aside = Files.move(chunk, STORE.resolve("aside"));
    try {
      assertThat(restore("archive --as archive-2").exitCode()).isEqualTo(ExitCode.FAILED);
    } finally {
      Files.move(aside, chunk);
    }
    assertThat(values("archive-2")).hasSize(1);
    assertThat(attempt("produce archive-2 early").err()).contains("mirror");
    restore("events --as archive-2").failedWith(ExitCode.CONFLICT, "unfinished restore");

    assertThat(restore("archive --as archive-2").succeeded().text()).contains("2 records");

    assertThat(records("archive-2")).hasSize(3).isEqualTo(records("archive"));
  }

  @Test
  void aTopicThatAProducerHasRecreatedIsLeftAlone() throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", CLUSTER.addresses("kafka")),
            new StringSerializer(),
            new StringSerializer())) {
      producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("events", "lost")).get();
      run("topic delete events --yes --force");
      producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("events", "new")).get();

      restore("events").failedWith(ExitCode.CONFLICT, "--as");
      restore("events --as events-old").succeeded();
      producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("events", "next")).get();
    }

    assertThat(values("events-old")).containsExactly("old");
    assertThat(values("events")).containsExactly("new", "next");
  }

  @Test
  void schemasComeBackWithTheirIdsUnlessOthersHaveTakenTheirPlace() {
    int id = admin.schemas().get("counts-value", 1).version().id();
    run("topic delete counts --yes");
    deleteSubject("counts-value");
    deleteSubject("unit");
    admin.schemas().register("counts-value", Schema.of(SchemaType.JSON, "{\"type\": \"string\"}"));

    restore("counts").failedWith(ExitCode.CONFLICT, "subject counts-value");
    assertThat(admin.listTopics()).map(TopicInfo::name).doesNotContain("counts");
    restore("counts --as counts-2").succeeded();

    assertThat(admin.schemas().get("counts-2-value", 1).version().id()).isEqualTo(id);
    assertThat(values("counts-2")).containsExactly("7");
    run("produce counts-2 8");
    assertThat(attempt("produce counts-2 \"eight\"").exitCode()).isNotZero();
  }

  @Test
  void queuesFollowTheNewNameOfTheirTopic() {
    restore("events --as events-2 --queues").succeeded();
    restore("mail --as mail-2 --queues").succeeded();

    assertThat(run("queue consume events-2.audit -n 1").lines()).containsExactly("old");
    assertThat(admin.queues().list("events-2"))
        .anyMatch(each -> "workers".equals(each.info().shareGroup()));
    assertThat(run("queue consume mail-2 -n 1").lines()).containsExactly("hello");
    assertThat(configs("mail-2")).isEqualTo(configs("mail"));
  }

  @Test
  void anAmqpQueueAndAStreamKeepTheirDeclarations() {
    for (String queue : List.of("inbox", "feed")) {
      var before = admin.queues().describe(queue).summary().info();
      run("queue delete " + queue + " --yes");

      restore(queue).succeeded();

      var after = admin.queues().describe(queue).summary().info();
      assertThat(after.attributes()).isNotEmpty().isEqualTo(before.attributes());
      assertThat(after.isStream()).isEqualTo(before.isStream());
      assertThat(values(queue)).containsExactly("kept");
    }
  }

  @Test
  void retentionDeletesNoRestoredRecordWithoutConsent() {
    Cli.Result stopped = restore("archive --as archive-3 --set retention.ms=1");
    assertThat(stopped.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(stopped.err()).contains("stays read-only");

    restore("archive --as archive-3 --set retention.ms=-1").succeeded();

    assertThat(values("archive-3")).hasSize(3);
  }

  @Test
  void badArgumentsWriteNothing() {
    restore("nothing").failedWith(ExitCode.NOT_FOUND, "has no topic nothing");
    restore("table --as a/b").failedWith(ExitCode.USAGE, "topic");
    restore("table --as t --offset-gap -1").failedWith(ExitCode.USAGE, "--offset-gap");
    restore("table --as t --set retention.ms=x").failedWith(ExitCode.USAGE, "retention.ms");
    restore("table --as t --queue absent").failedWith(ExitCode.NOT_FOUND, "queue absent");
    restore("table --as t --queue q --no-queues").failedWith(ExitCode.USAGE, "contradicts");
    restore("table --as t --group g --no-groups").failedWith(ExitCode.USAGE, "contradicts");
    restore("audit").failedWith(ExitCode.NOT_FOUND, "restore topic events with --queue audit");
    restore("table --as t --group nobody").failedWith(ExitCode.NOT_FOUND, "group nobody");

    assertThat(admin.listTopics()).map(TopicInfo::name).doesNotContain("t");
  }

  private static Path chunkOfSecondSegmentInTier() throws IOException {
    for (int group = 1; group < backup.parts().size(); group++) {
      var chunks = new BackupChunks(new StoreSettings.Directory(STORE).open(), group);
      for (BackupFile file : chunks.files(backup)) {
        if (file.name().matches("tier/.*/0+1-.*\\.data")) {
          return STORE.resolve("backups/chunks/" + group + "/" + file.chunks().getFirst());
        }
      }
    }
    throw new AssertionError("the backup has no such segment");
  }

  private static Map<String, String> configs(String topic) {
    return admin.listTopics().stream()
        .filter(each -> each.name().equals(topic))
        .findAny()
        .orElseThrow()
        .configs();
  }

  private static void deleteSubject(String subject) {
    admin.schemas().delete(subject, false);
    admin.schemas().delete(subject, true);
  }

  private static Transaction send(TransactionalProducer producer, String value) {
    Transaction transaction = producer.begin();
    transaction.send(
        new ProducerRecord(
            "payments", 0, null, value.getBytes(UTF_8), List.of(), ProducerRecord.NOW),
        (_, _) -> {});
    transaction.flush();
    return transaction;
  }

  /** With their offsets, timestamps and keys. */
  private static List<String> records(String topic) {
    return run("consume " + topic + " -o start -e -f json").lines().stream()
        .map(line -> line.replace('"' + topic + '"', "TOPIC"))
        .toList();
  }

  private static List<String> values(String topic) {
    return run("consume " + topic + " -o start -e").lines();
  }

  private static Cli.Result restore(String arguments) {
    return attempt("topic restore " + arguments + " --backup latest --store " + STORE);
  }

  private static Cli.Result run(String command) {
    return attempt(command).succeeded();
  }

  private static Cli.Result attempt(String command) {
    return new Cli(CLUSTER.addresses()).run((command + " --timeout 60s").split(" ", -1));
  }

  private static ClientConfig config() {
    return ClientConfig.builder().servers(CLUSTER.addresses()).requestTimeout(WAIT).build();
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("funes-store");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
