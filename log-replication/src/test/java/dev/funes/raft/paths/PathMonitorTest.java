package dev.funes.raft.paths;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.raft.PathFailure;
import dev.funes.raft.PeerPath;
import dev.funes.raft.PeerPort;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PathMonitorTest {
  private static final NodeId FIRST = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);

  @ParameterizedTest
  @ValueSource(ints = {3, 128})
  void anIdleNodeChecksOneOtherEveryThirtySecondsInAClusterOfAnySize(int nodes) {
    SimulatedNetwork network = started(nodes);
    network.checks.clear();
    network.run(120_000);

    assertThat(network.checks).hasSize(nodes);
    assertThat(network.checks.values()).containsOnly(4);
  }

  @Test
  void aFaultWithoutSymptomsIsFoundInTurnOrOnRequest() {
    SimulatedNetwork network = started(3);
    network.blocksExisting = false;
    network.blocked = path -> path.to().equals(THIRD) && path.port() == PeerPort.ENTRIES_PORT;
    network.run(1_000);
    CompletableFuture<Void> refreshed = network.monitors.get(FIRST).refresh();
    network.run(1_500);
    assertThat(refreshed).isDone();
    assertThat(network.monitors.get(FIRST).known())
        .filteredOn(PeerPath::isBroken)
        .containsExactly(new PeerPath(THIRD, PeerPort.ENTRIES_PORT, 7081, PathFailure.NO_RESPONSE));

    network.blocked = _ -> false;
    network.run(60_000);
    network.blocked = path -> path.from().equals(SECOND) && path.to().equals(FIRST);
    network.run(62_000);
    assertThat(network.monitors.get(SECOND).unreached()).containsExactly(FIRST);
  }

  @Test
  void aNodeIsUnreachableOnlyWhileItsExistingConnectionsFailToo() {
    SimulatedNetwork network = started(3);
    network.blocksExisting = false;
    network.blocked = path -> path.to().equals(THIRD);
    network.run(70_000);
    assertThat(network.unreachable.get(FIRST).snapshot()).isEmpty();

    network.blocksExisting = true;
    network.run(2_000);
    assertThat(network.unreachable.get(FIRST).snapshot()).containsExactly(THIRD);

    network.blocked = _ -> false;
    network.run(2_000);
    assertThat(network.unreachable.get(FIRST).snapshot()).isEmpty();
  }

  @Test
  void aStoppedNodeHasNoBrokenPathAndServesNoClients() {
    SimulatedNetwork network = started(3);
    network.stopped.add(THIRD);
    network.run(5_000);

    assertThat(network.monitors.get(FIRST).unreached()).isEmpty();
    assertThat(network.monitors.get(FIRST).servesClients(THIRD)).isFalse();
  }

  @Test
  void aNodeServesClientsWhileAnotherPortOrAnotherNodeSaysSo() {
    SimulatedNetwork network = started(3);
    PathMonitor first = network.monitors.get(FIRST);
    network.blocked = path -> path.port() == PeerPort.PORT;
    network.run(20_000);
    assertThat(first.servesClients(THIRD)).as("another port").isTrue();

    network.blocked = path -> path.from().equals(FIRST) && path.to().equals(THIRD);
    network.run(20_000);
    assertThat(first.servesClients(THIRD)).as("another node").isTrue();

    network.rejecting.add(THIRD);
    network.run(20_000);
    assertThat(first.servesClients(THIRD)).as("it rejects clients").isFalse();

    network.rejecting.clear();
    network.blocked = path -> path.to().equals(THIRD);
    network.run(20_000);
    assertThat(first.servesClients(THIRD)).as("its host is down").isFalse();
  }

  @Test
  void anIsolatedNodeOfALargeClusterLimitsItsChecks() {
    SimulatedNetwork network = started(128);
    network.blocked = path -> path.from().equals(FIRST);
    network.checks.clear();
    network.run(30_000);

    assertThat(network.monitors.get(FIRST).unreached()).hasSize(127);
    assertThat(network.checks.get(FIRST))
        .isLessThanOrEqualTo(PathMonitor.CHECKS_IN_FLIGHT_MAX * 21);
  }

  /** Nodes 1 to 3 are the voters of the only Raft group. */
  private static SimulatedNetwork started(int nodes) {
    SimulatedNetwork network = new SimulatedNetwork(nodes, new Random(1));
    network.monitors.forEach((node, monitor) -> {
      Set<NodeId> voters = new HashSet<>(Set.of(FIRST, SECOND, THIRD));
      voters.remove(node);
      network.every(250, () -> monitor.check(voters, Set.of(), Set.of()));
    });
    network.run(15_000);
    return network;
  }
}
