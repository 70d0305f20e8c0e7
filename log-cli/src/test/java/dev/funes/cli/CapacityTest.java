package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.Capacity;
import dev.funes.client.ClientConfig;
import dev.funes.client.Consumer;
import dev.funes.client.Subscription;
import dev.funes.replication.GroupLimits;
import dev.funes.replication.ReplicaLimits;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class CapacityTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .withListener("http")
          .with(
              ReplicaLimits.DEFAULTS.withGroups(new GroupLimits(10, 5, 10, 3_600_000, 3_600_000)));

  private static Cli.Result run(String command) {
    return new Cli(CLUSTER.address(1)).run((command + " --timeout 60s").split(" ", -1));
  }

  @Test
  void everyCapacityIsMeasuredAndDocumented() throws IOException {
    run("queue create jobs --partitions 3").succeeded();
    run("produce jobs a --transaction").succeeded();

    assertThat(used())
        .hasSameSizeAs(Capacity.values())
        .noneMatch(line -> line.endsWith("NaN"))
        .contains(
            "funes_capacity_used{limit=\"transactional-ids\"} 1.0",
            "funes_capacity_used{limit=\"topic-queues\"} 1.0");
    String page = Files.readString(Path.of("../docs/operations/capacity.md"));
    for (Capacity capacity : Capacity.values()) {
      assertThat(page).contains("| `" + capacity.label() + "` |");
    }
    assertThat(run("doctor").text()).contains("Less than 80 % of each limit is in use.");
  }

  @Test
  void doctorWarnsWhileAGroupIsNearItsLimitOfBookmarks() {
    run("topic create orders").succeeded();
    run("produce orders a").succeeded();
    run("consume orders -g shipping -e").succeeded();
    for (int i = 0; i < 4; i++) {
      run("offsets bookmark shipping b" + i).succeeded();
    }

    awaitUsed("bookmarks", 4);
    assertThat(run("doctor").text()).contains("4 of 5 bookmarks");

    run("offsets bookmarks shipping --delete b0 --yes").succeeded();
    awaitUsed("bookmarks", 3);
  }

  @Test
  void theMembersOfTheLargestGroupAreMeasured() {
    run("topic create events").succeeded();
    run("produce events a").succeeded();
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    try (Consumer consumer = Consumer.open(config, "readers")) {
      consumer.subscribe(Subscription.to("events"));
      assertThat(consumer.poll(Duration.ofSeconds(60))).hasSize(1);
      awaitUsed("group-members", 1);
    }
    awaitUsed("group-members", 0);
  }

  private static void awaitUsed(String label, int count) {
    String line = "funes_capacity_used{limit=\"%s\"} %d.0".formatted(label, count);
    await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertThat(used()).contains(line));
  }

  private static List<String> used() throws IOException {
    try (InputStream in =
        URI.create("http://" + CLUSTER.address("http", 1) + "/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith("funes_capacity_used"))
          .toList();
    }
  }
}
