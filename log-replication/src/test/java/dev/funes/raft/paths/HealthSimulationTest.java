package dev.funes.raft.paths;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.raft.PeerPort;
import dev.funes.raft.paths.SimulatedNetwork.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Breaks random paths of simulated clusters of three to five nodes. */
class HealthSimulationTest {
  private static final int RUNS = Integer.getInteger("funes.runs", 20);
  private static final List<PeerPort> PORTS = List.of(PeerPort.values());
  private static final NodeId FIRST = new NodeId(1);

  private final long seed = Long.getLong("funes.seed", System.nanoTime());
  private final Random random = new Random(seed);

  @BeforeEach
  void printSeed() {
    System.out.println("funes.seed=" + seed);
  }

  @Test
  void nothingMovesWhenAllNodesHaveTheSameFault() {
    for (int run = 0; run < RUNS; run++) {
      SimulatedCluster cluster = cluster();
      Set<PeerPort> ports = somePorts();
      // A node that contacts no other at all must assume that it is the one that is cut off.
      cluster.network.blocksExisting = ports.size() < 3 && random.nextBoolean();
      cluster.network.blocked = path -> ports.contains(path.port());
      cluster.network.run(70_000 + random.nextInt(30_000));
      assertThat(cluster.network.monitors.values()).noneMatch(each -> each.unreached().isEmpty());
      cluster.network.blocked = _ -> false;
      cluster.network.run(30_000);

      assertThat(cluster.changes).as("%s in run %d of -Dfunes.seed=%d", ports, run, seed).isEmpty();
    }
  }

  /** Before the losses have been seen twice, chance can make one node look worse than another. */
  @ParameterizedTest
  @ValueSource(doubles = {0.35, 0.5, 0.7})
  void leadersSettleWhenAllPathsLoseHandshakes(double loss) {
    List<String> changes = new ArrayList<>();
    for (int run = 0; run < 3; run++) {
      SimulatedCluster cluster = cluster();
      cluster.network.loss = loss;
      cluster.network.every(
          2_000,
          () ->
              cluster
                  .network
                  .monitors
                  .values()
                  .forEach(monitor -> {
                    var _ = monitor.refresh();
                  }));
      cluster.network.run(60_000);
      cluster.changes.clear();
      cluster.network.run(600_000);
      changes.addAll(cluster.changes);
    }
    assertThat(changes).as("-Dfunes.seed=%d", seed).hasSizeLessThan(12);
  }

  @Test
  void nothingMovesBetweenTheOthersWhenAHostFails() {
    for (int run = 0; run < RUNS; run++) {
      SimulatedCluster cluster = cluster();
      cluster.leaders.put(FIRST, new NodeId(2));
      cluster.network.blocked = path -> path.from().equals(FIRST) || path.to().equals(FIRST);
      cluster.network.run(60_000);

      assertThat(cluster.changes)
          .as("run %d of -Dfunes.seed=%d", run, seed)
          .singleElement()
          .asString()
          .endsWith("node 1 rejects clients: true");
    }
  }

  @Test
  void aNodeWithBlockedPortsLosesItsLeadershipsAndClientsUntilTheyOpen() {
    for (int run = 0; run < RUNS; run++) {
      SimulatedCluster cluster = cluster();
      Set<PeerPort> ports = EnumSet.of(PeerPort.PORT);
      ports.addAll(somePorts());
      String name = "%s in run %d of -Dfunes.seed=%d".formatted(ports, run, seed);
      cluster.network.blocked = path -> path.to().equals(FIRST) && ports.contains(path.port());
      cluster.network.run(8_000);
      assertThat(cluster.leaders).as(name).doesNotContainValue(FIRST);
      cluster.network.run(4_000);
      assertThat(cluster.network.rejecting).as(name).containsExactly(FIRST);
      cluster.network.run(120_000);
      assertThat(cluster.changes).as(name).hasSize(2);

      assertRecovers(cluster, name);
    }
  }

  @Test
  void anyLastingFaultSettles() {
    for (int run = 0; run < RUNS; run++) {
      SimulatedCluster cluster = cluster();
      Set<Path> blocked = new HashSet<>();
      int nodes = cluster.leaders.size();
      for (int i = 1 + random.nextInt(2 * nodes * nodes); i > 0; i /= 2) {
        for (int j = 0; j < Math.ceilDiv(i, 2); j++) {
          blocked.add(new Path(anyOf(nodes), anyOf(nodes), PORTS.get(random.nextInt(3))));
        }
      }
      String name = "%s in run %d of -Dfunes.seed=%d".formatted(blocked, run, seed);
      cluster.network.blocksExisting = random.nextBoolean();
      assertSettles(cluster, blocked, name);
    }
  }

  /**
   * In each of these, two nodes know different paths, or the one with the lowest cost is cut off.
   * {@code 1>2=PE} blocks the {@code port} and the entries port of node 2 for node 1.
   */
  @ParameterizedTest
  @CsvSource({
    "3, 1>2=P 2>1=P 3>1=PRE",
    "3, 1>2=PRE 1>3=P 3>1=PRE 3>2=P",
    "5, 1>2=PR 1>3=E 1>4=E 2>1=PRE 3>1=PE 4>3=R 5>3=R",
    "5, 1>2=E 1>5=E 2>3=R 2>4=R 4>1=E 5>3=P 5>4=P"
  })
  void twoNodesDoNotPassALeadershipBackAndForth(int nodes, String paths) {
    Set<Path> blocked = new HashSet<>();
    for (String each : paths.split(" ", -1)) {
      String[] parts = each.split("[>=]", -1);
      NodeId from = new NodeId(Integer.parseInt(parts[0]));
      NodeId to = new NodeId(Integer.parseInt(parts[1]));
      PORTS.stream()
          .filter(port -> parts[2].contains(port.name().substring(0, 1)))
          .forEach(port -> blocked.add(new Path(from, to, port)));
    }

    assertSettles(new SimulatedCluster(nodes, random), blocked, "-Dfunes.seed=" + seed);
  }

  private static void assertSettles(SimulatedCluster cluster, Set<Path> blocked, String name) {
    cluster.network.blocked = blocked::contains;
    cluster.network.run(180_000);
    cluster.changes.clear();
    cluster.network.run(120_000);
    assertThat(cluster.changes).as(name).isEmpty();

    assertRecovers(cluster, name);
  }

  private static void assertRecovers(SimulatedCluster cluster, String name) {
    cluster.network.blocked = _ -> false;
    cluster.network.run(30_000);
    assertThat(cluster.network.rejecting).as(name).isEmpty();
    assertThat(cluster.leaders)
        .as(name)
        .allSatisfy((preferred, leader) -> assertThat(leader).isEqualTo(preferred));
  }

  private SimulatedCluster cluster() {
    return new SimulatedCluster(3 + random.nextInt(3), random);
  }

  private NodeId anyOf(int nodes) {
    return new NodeId(1 + random.nextInt(nodes));
  }

  private Set<PeerPort> somePorts() {
    int mask = 1 + random.nextInt(7);
    return IntStream.range(0, 3)
        .filter(bit -> (mask >> bit & 1) != 0)
        .mapToObj(PORTS::get)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
