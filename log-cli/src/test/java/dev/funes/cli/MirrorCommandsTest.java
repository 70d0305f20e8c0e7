package dev.funes.cli;

import static dev.funes.cli.MirrorCli.assertFailure;
import static dev.funes.cli.MirrorCli.info;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Compatibility;
import dev.funes.client.MirrorInfo;
import dev.funes.client.RegistryMode;
import dev.funes.client.Schema;
import dev.funes.client.SchemaAdmin;
import dev.funes.client.SchemaReference;
import dev.funes.client.SchemaType;
import dev.funes.record.LogRecord;
import dev.funes.server.testing.FunesCluster;
import java.io.File;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The source is a Funes cluster, or the empty Kafka broker in the property {@code kafka.peer}. */
@Timeout(180)
@Tag("cluster")
class MirrorCommandsTest {
  @RegisterExtension
  static final FunesCluster SOURCE =
      FunesCluster.ofNodes(1).withListener("kafka").withListener("http");

  @RegisterExtension
  static final FunesCluster TARGET = FunesCluster.ofNodes(1).withListener("kafka");

  private static MirrorSide source;
  private static MirrorSide target;
  private static Admin admin;
  private final Cli cli = new Cli(TARGET.addresses());
  private final MirrorCli mirror = new MirrorCli(cli, source);

  @BeforeAll
  static void connect() {
    source = new MirrorSide(System.getProperty("kafka.peer", SOURCE.addresses("kafka")));
    target = new MirrorSide(TARGET.addresses("kafka"));
    admin = Admin.open(ClientConfig.builder().servers(TARGET.addresses()).build());
  }

  @AfterAll
  static void disconnect() {
    source.close();
    target.close();
    admin.close();
  }

  @Test
  void committedRecordsKeepTheirOffsetsThroughPromotion() throws Exception {
    source.create(
        "orders",
        2,
        Map.of(
            "retention.ms",
            "123456789",
            "message.timestamp.type",
            "LogAppendTime",
            "compression.type",
            "zstd"));
    source.produce("orders", 0, "gone=1", "a=1", "b=", "a");
    source.trim("orders", 1);
    source.transact("orders", false, true, false);
    source.commit("billing", "orders", 2);

    mirror.copy("orders").succeeded();

    assertThat(target.read("orders", 0))
        .hasSize(5)
        .endsWith("end 10")
        .isEqualTo(source.read("orders", 0));
    assertThat(target.read("orders", 1)).containsExactly("end 0");
    assertThat(target.offset("orders", OffsetSpec.earliest())).isOne();
    assertThat(target.committed("billing", "orders")).isEqualTo(new OffsetAndMetadata(2, "note"));
    assertThat(admin.topic("orders").configs()).containsEntry("retention.ms", "123456789");
    assertThatThrownBy(() -> target.produce("orders", 0, "no=1"))
        .hasCauseInstanceOf(PolicyViolationException.class)
        .hasMessageContaining("read-only");

    source.admin().createPartitions(Map.of("orders", NewPartitions.increaseTo(3))).all().get();
    source.produce("orders", 2, "new=1");
    source.produce("orders", 0, "c=1");
    source.trim("orders", 2);
    assertFailure(mirror.promote("orders"), "orders-2: the offsets 0 to 0 are not copied yet");
    mirror.copy("orders").succeeded();
    assertThat(mirror.verify("orders").succeeded().text())
        .containsPattern("orders +0 +2 +11 +4 +0 +same");
    source.commit("billing", "orders", 11);
    mirror.promote("orders").succeeded();

    assertThat(target.read("orders", 0)).isEqualTo(source.read("orders", 0));
    assertThat(target.committed("billing", "orders").offset()).isEqualTo(11);
    assertThat(target.produce("orders", 0, "own=1")).isEqualTo(11);
    assertThat(mirror.copy("orders").succeeded().err()).contains("topic orders: already promoted");
    mirror.promote("orders").succeeded();
    source.produce("orders", 0, "late=1", "late=2");
    assertFailure(
        mirror.copy("orders"),
        "promoted without what the source has in partition 0 from offset 11");
    assertThat(target.read("orders", 0)).endsWith("end 12");
  }

  @Test
  void anOpenTransactionLimitsGroupOffsetsAndPreventsPromotion() throws Exception {
    source.create("open", 1, Map.of());
    source.produce("open", 0, "a=1");
    try (var producer = source.producer(Map.of("transactional.id", "open"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("open", "pending")).get();
      source.commit("eager", "open", 2);

      mirror.copy("open").succeeded();

      assertThat(target.committed("eager", "open").offset()).isOne();
      assertFailure(mirror.promote("open"), "open transaction at offset 1");
      producer.abortTransaction();
    }
    assertThat(
            cli.run("mirror", "promote", "--topics", "open", "--force", "--offset-gap", "0")
                .succeeded()
                .err())
        .contains("may be torn")
        .containsPattern("copying +1 ");
    assertThat(target.produce("open", 0, "own=1")).isOne();
  }

  @Test
  void deletionsOnOnlyOneSideAreReported() throws Exception {
    source.create("trimmed", 1, Map.of());
    source.produce("trimmed", 0, "a=1", "b=1");
    source.commit("retired", "trimmed", 2);
    mirror.copy("trimmed").succeeded();
    target.trim("trimmed", 1);
    source.admin().deleteConsumerGroups(List.of("retired")).all().get();

    assertFailure(mirror.verify("trimmed"), "the offsets 0 to 0 were deleted only here");
    assertFailure(mirror.promote("trimmed"), "the offsets 0 to 0 were deleted only here");
    source.trim("trimmed", 1);
    mirror.assertRejected("trimmed", "group retired: it has an offset in trimmed-0 only here");
    source.trim("trimmed", 2);
    mirror.promote("trimmed", "--exclude-group=retired").succeeded();
    assertThat(target.read("trimmed", 0)).containsExactly("end 2");
  }

  @Test
  void aTopicThatIsNotCopiedYetPreventsPromotion() throws Exception {
    source.create("shop-early", 1, Map.of());
    mirror.copy("shop-.*").succeeded();
    source.create("shop-late", 1, Map.of());

    mirror.assertRejected("shop-.*", "topic shop-late: it is not copied yet");
    mirror.promote("shop-early").succeeded();
  }

  @Test
  void aGroupFollowsTheSourceUntilItCommitsHere() throws Exception {
    source.create("grouped", 1, Map.of());
    source.produce("grouped", 0, "a=1", "b=1", "c=1");
    source.commit("moved", "grouped", 2);
    source.commit("rewound", "grouped", 2);
    mirror.copy("grouped").succeeded();
    target.commit("moved", "grouped", 1);
    source.commit("moved", "grouped", 3);
    source.commit("rewound", "grouped", 0);

    assertThat(mirror.copy("grouped").succeeded().err()).contains("group moved is in use here");

    assertThat(target.committed("moved", "grouped").offset()).isOne();
    assertThat(target.committed("rewound", "grouped").offset()).isZero();
    mirror.assertRejected(
        "grouped",
        "group moved: it continues in grouped-0 at offset 1 here, but at 3 on the source");
    admin.deleteGroup("moved");
    mirror.promote("grouped").succeeded();
    assertThat(target.committed("moved", "grouped").offset()).isEqualTo(3);
  }

  @Test
  void expiredRecordsStopOnlyTheirPartition() throws Exception {
    source.create("expiring", 2, Map.of());
    source.produce("expiring", 0, "a=1");
    mirror.copy("expiring").succeeded();
    source.produce("expiring", 0, "b=1", "c=1");
    source.produce("expiring", 1, "other=1");
    source.trim("expiring", 2);

    assertFailure(
        mirror.copy("expiring", "--skip-expired-in", "another"),
        "expiring-0 is stopped: the source deleted the offsets 1 to 1");
    assertThat(target.read("expiring", 0)).endsWith("end 1");
    assertThat(target.read("expiring", 1)).hasSize(2);
    Cli.Result status = cli.run("mirror", "status", "-f", "json");
    assertThat(status.exitCode()).isEqualTo(ExitCode.UNHEALTHY);
    assertThat(status.text()).containsPattern("expiring.*stopped.*partition 0: the source deleted");
    assertThat(mirror.copy("expiring", "--skip-expired-in", "expiring").succeeded().err())
        .contains("skipped the offsets 1 to 1");
    assertThat(target.read("expiring", 0)).isEqualTo(source.read("expiring", 0));

    source.trim("expiring", source.produce("expiring", 0, "d=1", "e=1"));
    assertThat(mirror.copy("expiring", "--skip-expired").succeeded().err())
        .contains("skipped the offsets 3 to 3");
  }

  @Test
  void aTruncatedSourceStaysStoppedAfterItHasGrownAgain() throws Exception {
    source.create("cut", 1, Map.of());
    source.produce("cut", 0, "a=1");
    mirror.copy("cut").succeeded();
    // The copy has a record that the source has lost.
    admin.mirrors().append(info(admin, "cut"), 0, 1, List.of(record(1, "lost")), 2);

    assertFailure(mirror.copy("cut"), "truncated: it ends at offset 1, but the copy at 2");
    source.produce("cut", 0, "b=1");
    assertFailure(mirror.promote("cut"), "differs from the copy at offset 1");
    source.produce("cut", 0, "c=1");
    assertFailure(mirror.copy("cut"), "differs from the copy at offset 1");
    assertFailure(mirror.verify("cut"), "offset 1 differ in their key");
    assertThat(target.read("cut", 0)).endsWith("end 2");
  }

  @Test
  void verifyExcusesOnlyWhatCompactionExplains() throws Exception {
    source.create("keys", 1, Map.of("cleanup.policy", "compact"));
    mirror.copy("keys").succeeded();
    source.produce("keys", 0, "a=1", "b=1", "a=2");
    admin.mirrors().append(info(admin, "keys"), 0, 0, List.of(), 2);

    assertFailure(mirror.verify("keys"), "only one side has the record at offset 1");
    source.produce("keys", 0, "b");
    assertFailure(mirror.verify("keys"), "the offsets 2 to 3 are not copied yet");
    mirror.copy("keys").succeeded();
    mirror.verify("keys").succeeded();
  }

  @Test
  @Tag("slow")
  void aCompactedSourceKeepsItsGaps() throws Exception {
    source.create(
        "accounts",
        1,
        Map.of(
            "cleanup.policy", "compact", "segment.ms", "1000", "min.cleanable.dirty.ratio", "0"));
    source.produce("accounts", 0, "a=1", "b=1", "a=2", "a=3");
    await()
        .atMost(MirrorSide.PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> {
          source.produce("accounts", 0, UUID.randomUUID() + "=rolls the segment");
          return source.read("accounts", 0).get(1).startsWith("3 a=3");
        });

    mirror.copy("accounts").succeeded();

    assertThat(target.read("accounts", 0)).isEqualTo(source.read("accounts", 0));
  }

  @Test
  @Tag("slow")
  void aRunningCopierFollowsNewTopicsButNotARecreatedOne() throws Exception {
    source.create("live-old", 1, Map.of());
    Process copier =
        new ProcessBuilder(
                Cli.commandLine(
                    "mirror",
                    "run",
                    "--from-kafka",
                    source.address(),
                    "--topics",
                    "live-.*",
                    "-s",
                    TARGET.addresses()))
            .redirectErrorStream(true)
            .redirectOutput(new File("target/copier.log"))
            .start();
    try {
      source.produce("live-old", 0, "old=1");
      await()
          .atMost(MirrorSide.PATIENCE)
          .ignoreExceptions()
          .until(() -> info(admin, "live-old") != null);
      target.awaitEnd("live-old", 1);
      source.admin().deleteTopics(List.of("live-old")).all().get();
      source.create("live-old", 1, Map.of());
      source.produce("live-old", 0, "new=1", "new=2");
      source.create("live-new", 1, Map.of("max.message.bytes", "20000000"));
      byte[] noise = new byte[7 << 20];
      new Random(1).nextBytes(noise);
      source.produce(
          "live-new",
          0,
          "small=1",
          "large=" + Base64.getEncoder().encodeToString(noise),
          "small=2");

      target.awaitEnd("live-new", 3);
      await()
          .atMost(MirrorSide.PATIENCE)
          .until(() -> info(admin, "live-old").errors().toString().contains("re-created"));
      assertThat(target.read("live-old", 0)).endsWith("end 1");
      source.commit("live", "live-new", source.produce("live-new", 0, "small=3"));
      mirror.run("verify", "live-new", "--wait=90s").succeeded();
    } finally {
      copier.destroyForcibly().waitFor();
    }
  }

  @Test
  void schemasKeepTheirIdsAndAConflictIsReported() throws Exception {
    source.create("typed", 1, Map.of());
    Schema money = Schema.of(SchemaType.AVRO, "{\"type\":\"fixed\",\"name\":\"Money\",\"size\":4}");
    Schema prices =
        Schema.of(SchemaType.AVRO, "{\"type\":\"array\",\"items\":\"Money\"}")
            .withReference(new SchemaReference("Money", "shared/money", 1));
    String[] registry = {"--from-registry", "http://" + SOURCE.addresses("http")};
    try (Admin origin = Admin.open(ClientConfig.builder().servers(SOURCE.addresses()).build())) {
      SchemaAdmin schemas = origin.schemas();
      schemas.setMode("", RegistryMode.IMPORT, false);
      schemas.importSchema("shared/money", 1, 70, money);
      schemas.importSchema("prices", 2, 80, Schema.of(SchemaType.AVRO, "\"int\""));
      schemas.importSchema("prices", 5, 90, prices);
      schemas.setMode("", RegistryMode.READWRITE, false);
      schemas.delete("prices", 2, false);
      schemas.setCompatibility("prices", Compatibility.NONE);

      mirror.copy("typed", registry).succeeded();
      mirror.copy("typed", registry).succeeded();

      assertThat(admin.schemas().describe("prices", true).versions())
          .map(each -> each.version() + " " + each.id() + " " + each.deleted())
          .containsExactly("2 80 true", "5 90 false");
      assertThat(admin.schemas().get(90).references()).isEqualTo(prices.references());
      assertThat(admin.schemas().compatibility("prices")).isEqualTo(Compatibility.NONE);
      admin.schemas().register("prices", Schema.of(SchemaType.AVRO, "\"long\""));
      schemas.register("prices", Schema.of(SchemaType.AVRO, "\"string\""));
      assertFailure(
          mirror.copy("typed", registry),
          "subject prices is not copied: another schema has the id 91");
      mirror.assertRejected("typed", "subject prices: ", registry);
      mirror.promote("typed", registry[0], registry[1], "--exclude-subject=prices").succeeded();
    }
  }

  @Test
  void aForkHasTheSameOffsetsAndIsWritable() throws Exception {
    long start = (1L << 32) + 7;
    MirrorInfo history = admin.mirrors().create("history", "test", "test", List.of(start, 0L));
    admin.mirrors().append(history, 0, 0, List.of(record(start, "first")), start + 1);
    admin.mirrors().release(history);
    target.trim("history", start);
    target.transact("history", true, false, true);
    target.commit("reader", "history", start + 7);

    cli.run(
            "topic",
            "fork",
            "history",
            "trial",
            "--at",
            "-1",
            "--group",
            "reader",
            "--as-group",
            "tester")
        .succeeded();
    cli.run("topic", "fork", "history", "early", "--at", Long.toString(start + 1)).succeeded();
    cli.run("topic", "fork", "history", "whole", "--group", "reader").succeeded();

    List<String> all = target.read("history", 0);
    assertThat(target.read("whole", 0)).isEqualTo(all);
    assertThat(target.read("early", 0)).containsExactly(all.get(0), "end " + (start + 1));
    assertThat(target.read("trial", 0))
        .containsExactly(all.get(0), all.get(1), "end " + (start + 5));
    assertThat(target.committed("tester", "trial").offset()).isEqualTo(start + 5);
    assertThat(target.produce("trial", 0, "own=1")).isEqualTo(start + 5);
    cli.run("topic", "fork", "history", "trial").failedWith(ExitCode.CONFLICT, "trial");
  }

  @Test
  void aForkIncludesTheRecordsBehindAnOpenTransaction() throws Exception {
    target.create("held", 1, Map.of());
    target.produce("held", 0, "a=before");
    try (var producer = target.producer(Map.of("transactional.id", "held"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("held", "a", "open")).get();
      target.produce("held", 0, "a=behind");

      cli.run("topic", "fork", "held", "held-trial", "--timeout=1s")
          .failedWith(ExitCode.UNREACHABLE, "open transaction of 'held'");
      producer.abortTransaction();
      cli.run("topic", "fork", "held", "held-trial").succeeded();
    }
    assertThat(target.read("held-trial", 0)).hasSize(3).endsWith("end 4");
  }

  /** A slow machine only takes longer, so the lower bound cannot fail by chance. */
  @Test
  @Tag("slow")
  void theRateLimitCountsUncompressedBytes() throws Exception {
    source.create("paced", 1, Map.of("compression.type", "zstd"));
    String pair = "k=" + "x".repeat(100 << 10);
    source.produce("paced", 0, Stream.generate(() -> pair).limit(8).toArray(String[]::new));

    long startNanos = System.nanoTime();
    mirror.copy("paced", "--rate", "100KiB").succeeded();

    assertThat(Duration.ofNanos(System.nanoTime() - startNanos))
        .isGreaterThan(Duration.ofSeconds(7));
    assertThat(target.read("paced", 0)).hasSize(9).isEqualTo(source.read("paced", 0));
  }

  @Test
  void badArgumentsGetOneError() {
    cli.run("mirror", "run").failedWith(ExitCode.USAGE, "--from-kafka is required");
    cli.run("mirror", "run", "--from-kafka", "no-port").failedWith(ExitCode.USAGE, "no-port");
    cli.run("mirror", "promote").failedWith(ExitCode.USAGE, "--force");
    mirror.copy("*").failedWith(ExitCode.USAGE, "--topics must be a regular expression");
    mirror
        .copy("x", "--from-registry", "registry:8081")
        .failedWith(ExitCode.USAGE, "http://HOST:PORT");
    Cli.Result malformed =
        mirror.copy("x", "--from-registry", "http://user:top secret@127.0.0.1:1");
    malformed.failedWith(ExitCode.USAGE, "--from-registry: the URL must");
    assertThat(malformed.err()).doesNotContain("secret");
    mirror.verify("absent").failedWith(ExitCode.NOT_FOUND, "no mirror matches");
  }

  private static LogRecord record(long offset, String key) {
    return new LogRecord(offset, 1, key.getBytes(UTF_8), new byte[0], List.of());
  }
}
