package dev.funes.cli;

import static dev.funes.cli.MirrorCli.assertFailure;
import static dev.funes.cli.MirrorCli.info;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.MirrorInfo;
import dev.funes.client.Subscription;
import dev.funes.mirror.AccessRuleCopier;
import dev.funes.mirror.KafkaSource;
import dev.funes.mirror.MirrorScope;
import dev.funes.mirror.MirrorTarget;
import dev.funes.mirror.TopicSelection;
import dev.funes.mirror.Verification;
import dev.funes.record.LogRecord;
import dev.funes.server.testing.FunesCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Verify and promote succeed only if everything selected on the source has arrived. */
@Timeout(180)
@Tag("cluster")
class MirrorAccountingTest {
  @RegisterExtension
  static final FunesCluster SOURCE = FunesCluster.ofNodes(1).withListener("kafka");

  @RegisterExtension
  static final FunesCluster TARGET = FunesCluster.ofNodes(1).withListener("kafka");

  private final ClientConfig config = ClientConfig.builder().servers(TARGET.addresses()).build();
  @AutoClose private final Admin admin = Admin.open(config);
  @AutoClose private final MirrorSide source = new MirrorSide(SOURCE.addresses("kafka"));
  @AutoClose private final MirrorSide target = new MirrorSide(TARGET.addresses("kafka"));
  private final Cli cli = new Cli(TARGET.addresses());
  private final MirrorCli mirror = new MirrorCli(cli, source);

  @Test
  void aTopicThatOnlyHasTheSameNameMustBeExcluded() throws Exception {
    source.create("orders", 1, Map.of());
    source.create("pay", 1, Map.of());
    target.create("pay", 1, Map.of());
    assertFailure(mirror.copy("orders,pay"), "topic pay: it exists here");

    mirror.assertRejected("orders,pay", "topic pay: it exists here, and is not a mirror");
    assertFailure(
        mirror.verify("pay", "-f", "json"), "{\"topic\":\"pay\",\"difference\":\"it exists");
    mirror.assertRejected("orders,pai", "topic pai: the source has no topic that matches");
    mirror
        .promote("orders", "--exclude-topic=pai")
        .failedWith(ExitCode.USAGE, "there is no topic pai");

    Cli.Result promoted = mirror.promote("orders,pay", "--exclude-topic=pay").succeeded();
    assertThat(promoted.text().lines()).containsExactly("promoted topic orders");
    assertThat(promoted.err())
        .contains("topic pay is left out", "topics: 1 matching, 0 different, 1 left out");
  }

  @Test
  void theDefaultSelectionNamesWhatItLeavesOut() throws Exception {
    source.create("__debezium-heartbeat.x", 1, Map.of());
    source.create("plain", 1, Map.of());

    assertFailure(
        cli.run("mirror", "verify", "--from-kafka", source.address(), "--wait=0s"),
        "topic __debezium-heartbeat.x is left out");
  }

  @Test
  void aPromotionThatDeletesRecordsNeedsItsOwnOption() throws Exception {
    // Retention spares a mirror, so this source keeps more than its limit.
    try (Admin origin = Admin.open(ClientConfig.builder().servers(SOURCE.addresses()).build())) {
      MirrorInfo full = origin.mirrors().create("full", "", "test", List.of(0L));
      origin.alterTopicConfigs(
          "full", Map.of("retention.bytes", "1048576", "segment.bytes", "1048576"), List.of());
      byte[] noise = new byte[700_000];
      new Random(1).nextBytes(noise);
      for (long offset = 0; offset < 6; offset++) {
        origin
            .mirrors()
            .append(
                full,
                0,
                offset,
                List.of(new LogRecord(offset, System.currentTimeMillis(), null, noise, List.of())),
                offset + 1);
      }
    }
    mirror.copy("full").succeeded();
    source.commit("behind", "full", 1);

    for (Cli.Result rejected : List.of(mirror.promote("full"), mirror.promote("full", "--force"))) {
      assertThat(rejected.err())
          .contains("would delete records", "group behind", "--allow-data-loss");
      assertThat(rejected.exitCode()).isEqualTo(ExitCode.USAGE);
    }
    assertThat(info(admin, "full").state()).isNotEqualTo(MirrorInfo.State.FENCED);
    assertThat(target.offset("full", OffsetSpec.earliest())).isZero();

    assertThat(mirror.promote("full", "--allow-data-loss").succeeded().err())
        .contains("group behind");
    await()
        .atMost(MirrorSide.PATIENCE)
        .until(() -> target.offset("full", OffsetSpec.earliest()) > 1);
  }

  @Test
  void verifyReportsAConfigThatPromoteThenCopies() throws Exception {
    source.create("kept", 1, Map.of("retention.ms", "-1"));
    mirror.copy("kept").succeeded();
    admin.alterTopicConfigs("kept", Map.of("retention.ms", "60000"), List.of());

    assertFailure(mirror.verify("kept"), "retention.ms");
    mirror.promote("kept").succeeded();
    assertThat(admin.topic("kept").configs()).containsEntry("retention.ms", "-1");
  }

  @Test
  void onlyACopierAddsPartitionsToAMirror(@TempDir Path directory) throws Exception {
    source.create("keyed", 1, Map.of());
    mirror.copy("keyed").succeeded();
    String reason = "it is a mirror";

    cli.run("topic", "alter", "keyed", "--partitions", "4").failedWith(ExitCode.USAGE, reason);
    assertThatThrownBy(() -> admin.addPartitions("keyed", 4)).hasMessageContaining(reason);
    assertThatThrownBy(() -> grow(target, "keyed", 4))
        .hasCauseInstanceOf(InvalidPartitionsException.class)
        .hasMessageContaining(reason);
    Path file =
        Files.writeString(
            directory.resolve("funes.yaml"), "topics:\n  - name: keyed\n    partitions: 4\n");
    assertThat(cli.run("apply", file.toString(), "--yes").err()).contains(reason);
    assertThat(admin.topic("keyed").partitionCount()).isEqualTo(1);

    grow(source, "keyed", 2);
    mirror.copy("keyed").succeeded();
    assertThat(admin.topic("keyed").partitionCount()).isEqualTo(2);
    mirror.promote("keyed").succeeded();
    cli.run("topic", "alter", "keyed", "--partitions", "4").succeeded();
  }

  @Test
  void aPartitionThatOnlyTheMirrorHasIsADifference() throws Exception {
    source.create("wider", 1, Map.of());
    mirror.copy("wider").succeeded();
    admin.mirrors().addPartitions(info(admin, "wider"), 2);

    assertFailure(mirror.copy("wider"), "only the mirror has this partition");
    mirror.assertRejected("wider", "only the mirror has this partition");

    grow(source, "wider", 2);
    mirror.promote("wider").succeeded();
  }

  private static void grow(MirrorSide side, String topic, int partitions) throws Exception {
    side.admin().createPartitions(Map.of(topic, NewPartitions.increaseTo(partitions))).all().get();
  }

  @Test
  void aStoppedPartitionIsADifference() throws Exception {
    source.create("stuck", 1, Map.of());
    mirror.copy("stuck").succeeded();
    source.produce("stuck", 0, "a=1", "b=1");
    admin
        .mirrors()
        .report(List.of(info(admin, "stuck").withProgress(2, List.of("partition 0: too large"))));

    mirror.assertRejected(
        "stuck", "0 to 1 are not copied yet; the partition is stopped: too large");
  }

  @Test
  void aMissedTombstonePreventsPromotion() throws Exception {
    source.create("users", 1, Map.of("cleanup.policy", "compact"));
    mirror.copy("users").succeeded();
    // The source has a gap where the copy has a record, as after the key's tombstone has expired.
    source.transact("users", false);
    admin
        .mirrors()
        .append(
            info(admin, "users"),
            0,
            0,
            List.of(new LogRecord(0, 1, new byte[1], new byte[1], List.of())),
            2);
    source.produce("users", 0, "other=1");
    mirror.copy("users").succeeded();

    mirror.assertRejected("users", "a tombstone may have expired");
  }

  @Test
  void recordsThatOnlyTheMirrorCompactedPreventPromotion() throws Exception {
    source.create("prices", 1, Map.of());
    source.produce("prices", 0, "a=1", "a=2");
    mirror.copy("prices").succeeded();
    admin.alterTopicConfigs(
        "prices",
        Map.of("cleanup.policy", "compact", "segment.ms", "1000"),
        List.of(),
        /* allowDataLoss= */ true);
    await()
        .atMost(MirrorSide.PATIENCE)
        .until(() -> target.read("prices", 0).getFirst().startsWith("1 a=2"));
    mirror.copy("prices").succeeded();

    mirror.assertRejected("prices", "only the source has a record at offset 0; delete the mirror");

    admin.deleteTopic("prices");
    mirror.copy("prices").succeeded();
    mirror.promote("prices").succeeded();
    assertThat(target.read("prices", 0)).isEqualTo(source.read("prices", 0));
  }

  @Test
  void framedRecordsWithoutTheirSchemaPreventPromotion() throws Exception {
    source.create("framed", 1, Map.of());
    source.produce("framed", 0, "a=\0\0\0\0\7x");
    mirror.copy("framed").succeeded();

    assertFailure(mirror.promote("framed"), "copy the schemas with --from-registry");

    mirror.promote("framed", "--without-schemas").succeeded();
  }

  @Test
  void aShareGroupContinuesWhereItDoesOnTheSource() throws Exception {
    source.create("jobs", 1, Map.of());
    source.produce("jobs", 0, "a=0", "a=1", "a=2", "a=3");
    startShareGroupAt(3);
    mirror.copy("jobs").succeeded();
    mirror.verify("jobs").succeeded();
    startShareGroupAt(1);
    assertFailure(
        mirror.verify("jobs"), "group workers: it continues in jobs-0 at offset 3 here, but at 1");

    assertThat(work()).containsExactly("3");
    mirror.assertRejected("jobs", "funes queue delete workers");
    admin.queues().delete("workers");
    mirror.promote("jobs").succeeded();

    assertThat(work()).containsExactly("1", "2", "3");
  }

  @Test
  void aGroupThatStillRunsOnTheSourcePreventsPromotion() throws Exception {
    source.create("busy", 1, Map.of());
    source.produce("busy", 0, "a=1", "b=1");
    source.commit("running", "busy", 1);
    mirror.copy("busy").succeeded();
    try (Consumer member =
        Consumer.open(ClientConfig.builder().servers(SOURCE.addresses()).build(), "running")) {
      member.subscribe(Subscription.to("busy"));
      member.awaitJoined(MirrorSide.PATIENCE);

      mirror.verify("busy").succeeded();
      assertFailure(mirror.promote("busy"), "group running: it still has members on the source");
      assertThat(info(admin, "busy").state()).isNotEqualTo(MirrorInfo.State.FENCED);
    }
  }

  @Test
  void verifyFollowsASourceThatDeletesMeanwhile() throws Exception {
    int count = 24;
    source.create("moving", 1, Map.of());
    source.produce(
        "moving", 0, Collections.nCopies(count, "k=" + "x".repeat(900_000)).toArray(String[]::new));
    mirror.copy("moving").succeeded();
    try (var scope =
        new MirrorScope(
            new KafkaSource(source.address(), Map.of(), MirrorSide.PATIENCE),
            null,
            new MirrorTarget(config, admin),
            new TopicSelection("moving", List.of()),
            _ -> false,
            new AccessRuleCopier.Selection(false, Set.of(), false))) {
      var verification =
          new Verification(
              scope,
              _ -> {},
              _ -> assertThatNoException().isThrownBy(() -> source.trim("moving", count - 1)));

      assertThat(verification.run(Duration.ZERO).differences()).isEmpty();
      assertThat(verification.results().getFirst().equal()).isBetween(2L, count - 1L);
    }
  }

  private void startShareGroupAt(long offset) throws Exception {
    source
        .admin()
        .alterShareGroupOffsets("workers", Map.of(new TopicPartition("jobs", 0), offset))
        .all()
        .get();
  }

  /** Runs a member of the share group in the target, until it has the last record. */
  private List<String> work() {
    List<String> values = new ArrayList<>();
    try (var member =
        new KafkaShareConsumer<>(
            Map.of("bootstrap.servers", target.address(), "group.id", "workers"),
            new StringDeserializer(),
            new StringDeserializer())) {
      member.subscribe(List.of("jobs"));
      await()
          .atMost(MirrorSide.PATIENCE)
          .pollInSameThread()
          .until(() -> {
            member.poll(Duration.ofMillis(100)).forEach(each -> values.add(each.value()));
            return values.contains("3");
          });
    }
    return values;
  }
}
