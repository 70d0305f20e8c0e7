package dev.funes.gateway.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gauge behind the alert for transactions that do not complete, in simulated time. */
final class OverdueTransactionTest {
  @Test
  void countsFromTheTimeoutUntilEveryParticipantHasTheDecision(@TempDir Path directory)
      throws IOException {
    try (var cluster = new SimulatedCluster(1, directory)) {
      RaftGroupId home = cluster.view.placement().raftGroupOfTransactionalId("app");
      SimulatedNode node = cluster.node(new NodeId(home.value()));
      PartitionId elsewhere =
          IntStream.range(0, SimulatedCluster.TOPIC.partitionCount())
              .mapToObj(SimulatedCluster.TOPIC::partition)
              .filter(each -> !cluster.groupOf(each).id.equals(home))
              .findFirst()
              .orElseThrow();
      var producer = new SimulatedClients(cluster).init("app"); // With a timeout of 15 s.
      cluster.clock.advance(Duration.ofSeconds(1));
      var _ = node.coordinator.enlister().enlist(producer.resultNow(), elsewhere, true);

      cluster.clock.advance(Duration.ofSeconds(10));
      assertThat(gauge(node, "transactions.oldest.open")).isBetween(9.0, 10.0);
      assertThat(gauge(node, "transactions.overdue")).isZero();

      cluster.groupOf(elsewhere).depose();
      cluster.clock.advance(Duration.ofSeconds(70));
      assertThat(gauge(node, "transactions.overdue")).isBetween(64.0, 65.0);

      cluster.groupOf(elsewhere).elect(node.self());
      cluster.clock.advance(Duration.ofSeconds(60));
      assertThat(gauge(node, "transactions.overdue")).isZero();
    }
  }

  private static double gauge(SimulatedNode node, String name) {
    return node.meters.get(name).gauge().value();
  }
}
