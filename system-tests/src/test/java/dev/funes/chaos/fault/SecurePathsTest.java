package dev.funes.chaos.fault;

import static dev.funes.chaos.fault.FilteredNodes.WAIT;
import static dev.funes.chaos.fault.FilteredNodes.eventually;
import static dev.funes.chaos.fault.FilteredNodes.routes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ClusterOptions.Feature;
import dev.funes.client.TopicSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The path checks of nodes that require TLS. */
@Tag("slow")
class SecurePathsTest {
  @TempDir Path directory;

  @Test
  void theChecksLogNothingAndFindLostLargePacketsOnEveryPort() throws Exception {
    try (FilteredNodes nodes =
        FilteredNodes.startOrSkip(directory, Feature.ENTRIES, Feature.SECURITY)) {
      nodes.awaitBalanced();
      nodes.admin.createTopic("events", 1, TopicSettings.DEFAULTS);
      Map<ChaosNode, Long> positions = new HashMap<>();
      for (ChaosNode node : nodes.cluster.nodes()) {
        positions.put(node, node.logPosition());
      }
      eventually()
          .during(Duration.ofSeconds(5))
          .until(() -> nodes.admin.describeCluster().healthy());
      for (var each : positions.entrySet()) {
        assertThat(each.getKey().logSince(each.getValue()))
            .doesNotContain("handshake", "replication connection", "Transport failed", "Exception");
      }

      try (AckedLoad load =
              AckedLoad.start(
                  nodes.cluster.client().deliveryTimeout(WAIT).build(), "events", 2_000);
          var _ =
              nodes.drop(
                  routes(route -> route.from() == 1 || route.to() == 1), "meta length > 1400")) {
        nodes.awaitLeadersOtherThanNode1(
            "node 3 cannot reach node 1 on port 7070, raft-port 7080, entries-port 7081: large packets are lost");
        load.awaitMore(100);
        load.assertAllIsThere();
      }
      nodes.awaitBalanced();
    }
  }
}
