package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cli.console.ExitCode;
import dev.funes.client.ClientConfig;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Subscription;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Adding partitions and changing configs with {@code funes topic alter}, while clients run. */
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
          .until(
              () ->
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
        .contains("cleanup.policy=compact, flush.ms=5 (cleanup.policy turns retention off)");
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

  private static ProducerRecord record(Integer partition, String key) {
    return new ProducerRecord(
        "grown", partition, key.getBytes(UTF_8), null, List.of(), ProducerRecord.NOW);
  }
}
