package dev.funes.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.Capacity;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class CapacityTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1).withListener("kafka").withListener("http");

  private static Cli.Result run(String command) {
    return new Cli(CLUSTER.address(1)).run((command + " --timeout 60s").split(" ", -1));
  }

  @Test
  void everyCapacityIsMeasuredAndDocumented() throws IOException {
    run("queue create jobs --partitions 3").succeeded();
    run("produce jobs a --transaction").succeeded();

    String metrics;
    try (InputStream in =
        URI.create("http://" + CLUSTER.address("http", 1) + "/metrics").toURL().openStream()) {
      metrics = new String(in.readAllBytes(), UTF_8);
    }
    List<String> used =
        metrics.lines().filter(line -> line.startsWith("funes_capacity_used")).toList();
    assertThat(used)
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
}
