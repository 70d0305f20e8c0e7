package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.common.ExitCode;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Subscription;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Adding partitions and changing configs with {@code funes topic alter}, while clients run. */
@Tag("cluster")
class AlterTopicTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Cli cli = new Cli(CLUSTER.addresses());
  private final ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();

  @Test
  void runningClientsPickUpNewPartitions() {
    cli.run("topic", "create", "grown").succeeded();
    try (Producer keyed = Producer.open(config);
        Producer direct = Producer.open(config);
        Consumer consumer = Consumer.open(config, "readers")) {
      consumer.subscribe(Subscription.to("grown"));
      consumer.awaitJoined(PATIENCE);
      keyed.send(record(null, "first")).join();
      direct.send(record(0, "second")).join();

      Cli.Result result = cli.run("topic", "alter", "grown", "--partitions", "8").succeeded();

      assertThat(result.lines()).containsExactly("grown: 8 partitions");
      assertThat(result.err()).contains("keys now map to different partitions");
      assertThat(direct.send(record(7, "third")).join().offset()).isZero();
      await()
          .atMost(PATIENCE)
          .pollInSameThread()
          .until(() ->
              consumer.poll(Duration.ofMillis(100)).stream()
                  .map(ConsumedRecord::partition)
                  .anyMatch(each -> each == 7));
      await()
          .atMost(PATIENCE)
          .until(() -> keyed.send(record(null, "key " + System.nanoTime())).join().partition() > 0);
    }
    Cli.Result shrunk = cli.run("topic", "alter", "grown", "--partitions", "2");
    assertThat(shrunk.exitCode()).isNotEqualTo(ExitCode.OK);
    assertThat(shrunk.err()).contains("already 8");
  }

  @Test
  void localRetentionRequiresAnObjectStoreUnlessItIsGivenAsAConfig() {
    cli.run("topic", "create", "tiered", "--local-retention", "1h")
        .failedWith(ExitCode.USAGE, "has no object-store");
    cli.run("topic", "create", "tiered").succeeded();
    cli.run("topic", "alter", "tiered", "--config", "local.retention.ms=1000").succeeded();
  }

  @Test
  void setsAndDeletesConfigs() {
    cli.run("topic", "create", "tuned", "--retention", "1h").succeeded();

    cli.run(
            "topic",
            "alter",
            "tuned",
            "--config",
            "cleanup.policy=compact",
            "--config",
            "flush.ms=5")
        .succeeded();
    assertThat(cli.run("topic", "describe", "tuned").succeeded().text())
        .contains("compacted, retention forever", "min-dirty-ratio 0.5, flush.ms=5");
    assertThat(
            cli.run("topic", "alter", "tuned", "--delete-config", "flush.ms", "--config", "no=1")
                .err())
        .contains("unknown topic config \"no\"");
    assertThat(cli.run("topic", "alter", "tuned", "--config", "flush.ms=1", "-p", "2").err())
        .contains("separate commands");

    String json =
        cli.run("topic", "alter", "tuned", "--delete-config", "cleanup.policy", "--format", "json")
            .succeeded()
            .text();
    assertThat(json.replaceAll("\\s", ""))
        .contains("\"configs\":{\"flush.ms\":\"5\",\"retention.ms\":\"3600000\"}");
  }

  @Test
  void compactAloneTurnsRetentionOffAndNoCompactLeavesItOff() {
    assertThat(cli.run("topic", "create", "prices", "--compact").succeeded().lines())
        .containsExactly("created compacted topic prices with 1 partition");
    assertThat(cli.run("topic", "list").succeeded().text())
        .contains("compacted, retention forever, retention-bytes unbounded, segment-bytes 64");
    assertThat(json("describe", "prices"))
        .contains("\"segmentBytes\":67108864", "\"configs\":{\"cleanup.policy\":\"compact\"}");
    assertThat(cli.run("topic", "alter", "prices", "--retention", "1h").succeeded().err())
        .contains("turns retention off");

    assertThat(json("alter", "prices", "--no-compact"))
        .contains(
            "\"cleanupPolicy\":\"delete\"", "\"retentionMillis\":-1", "\"segmentBytes\":268435456");
  }

  @Test
  void compactWithARetentionOptionAppliesOnlyThatLimit() {
    assertThat(json("create", "sessions", "--compact", "--retention-bytes", "1GiB"))
        .contains(
            "\"cleanupPolicy\":\"compact,delete\"",
            "\"retentionMillis\":-1,\"retentionBytes\":1073741824");
    assertThat(json("alter", "sessions", "--no-compact"))
        .contains("\"cleanupPolicy\":\"delete\"", "\"retentionBytes\":1073741824");
    assertThat(json("alter", "sessions", "--compact", "--segment-bytes", "256MiB"))
        .contains("\"cleanupPolicy\":\"compact\"", "\"segmentBytes\":268435456");
  }

  @Test
  void compactionOptionsAndConfigsAreTheSameValues() {
    assertThat(
            json(
                "create",
                "stock",
                "--compact",
                "--tombstone-retention",
                "1m",
                "--min-compaction-lag",
                "2s",
                "--max-compaction-lag",
                "3s",
                "--min-dirty-ratio",
                "0.25"))
        .contains(
            "\"delete.retention.ms\":\"60000\"",
            "\"min.compaction.lag.ms\":\"2000\"",
            "\"max.compaction.lag.ms\":\"3000\"",
            "\"min.cleanable.dirty.ratio\":\"0.25\"");
    assertThat(json("alter", "stock", "--config", "delete.retention.ms=5"))
        .contains("\"tombstoneRetentionMillis\":5,", "\"minDirtyRatio\":0.25");

    assertThat(cli.run("topic", "alter", "stock", "--min-compaction-lag", "4s").err())
        .contains("min.compaction.lag.ms (4000) must not exceed max.compaction.lag.ms (3000)");
    assertThat(cli.run("topic", "alter", "stock", "--config", "max.compaction.lag.ms=1").err())
        .contains("must not exceed");
    assertThat(cli.run("topic", "alter", "stock", "--max-compaction-lag", "0s").err())
        .contains("max_compaction_lag_millis must be at least 1");
    assertThat(cli.run("topic", "alter", "stock", "--min-dirty-ratio", "NaN").err())
        .contains("--min-dirty-ratio must be from 0 to 1");
    assertThat(cli.run("topic", "alter", "stock", "--compact", "--no-compact").err())
        .contains("not both");
    assertThat(cli.run("topic", "create", "plain", "--min-dirty-ratio", "0.1").err())
        .contains("require --compact");
    assertThat(json("alter", "stock", "--max-compaction-lag", "forever"))
        .contains("\"minCompactionLagMillis\":2000,\"maxCompactionLagMillis\":-1");
  }

  private String json(String command, String... arguments) {
    List<String> line = new ArrayList<>(List.of("topic", command, "--format", "json"));
    line.addAll(List.of(arguments));
    return cli.run(line.toArray(String[]::new)).succeeded().text().replaceAll("\\s", "");
  }

  private static ProducerRecord record(Integer partition, String key) {
    return new ProducerRecord(
        "grown", partition, key.getBytes(UTF_8), null, List.of(), ProducerRecord.NOW);
  }
}
