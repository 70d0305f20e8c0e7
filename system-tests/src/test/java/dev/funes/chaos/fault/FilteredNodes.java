package dev.funes.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.funes.chaos.cluster.BridgeNetwork;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.cluster.MachineCapabilities;
import dev.funes.chaos.cluster.PacketFilter;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.RaftGroupDescription;
import dev.funes.compatibility.Distribution;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;

/** Three nodes in network namespaces, between which a test drops packets. */
final class FilteredNodes implements AutoCloseable {
  static final Duration WAIT = Duration.ofMinutes(2);
  static final List<Integer> ALL = List.of(1, 2, 3);

  /** Leadership returns to a busy node only after five minutes. */
  private static final Duration BALANCE_WAIT = Duration.ofMinutes(7);

  /** From a sender to a receiver. */
  record Route(int from, int to) {}

  final ChaosCluster cluster;
  final Admin admin;

  private FilteredNodes(ChaosCluster cluster) {
    this.cluster = cluster;
    cluster.startAll();
    this.admin = cluster.patientAdmin();
  }

  /** Skips the test on a machine without network namespaces. */
  static FilteredNodes startOrSkip(Path directory, ClusterOptions.Feature... features)
      throws IOException {
    String runId = Integer.toHexString(ThreadLocalRandom.current().nextInt(1 << 16, 1 << 20));
    MachineCapabilities machine = MachineCapabilities.probe(directory, runId);
    assumeTrue(machine.namespaces(), () -> String.join("; ", machine.lacks()));
    var options =
        new ClusterOptions(
            Distribution.launcher(), 3, 3, 0, Map.of(), Map.of(), List.of(), Set.of(features));
    var withoutImages = new MachineCapabilities(true, false, List.of());
    return new FilteredNodes(
        ChaosCluster.open(directory, runId, options, withoutImages, System.out::println));
  }

  static ConditionFactory eventually() {
    return await().atMost(WAIT).pollInterval(Duration.ofMillis(500));
  }

  static List<Route> routes(Predicate<Route> included) {
    return ALL.stream()
        .flatMap(from -> ALL.stream().map(to -> new Route(from, to)))
        .filter(route -> route.from != route.to && included.test(route))
        .toList();
  }

  /** Drops the packets on the routes that match an nftables expression, until it is closed. */
  PacketFilter drop(List<Route> routes, String match) throws IOException {
    BridgeNetwork network = (BridgeNetwork) cluster.network();
    Map<Integer, List<String>> matches = new HashMap<>();
    for (Route route : routes) {
      matches
          .computeIfAbsent(route.to, _ -> new ArrayList<>())
          .add("ip saddr " + network.host(route.from) + " " + match);
    }
    PacketFilter filter = network.newFilter();
    filter.drop(matches);
    return filter;
  }

  /** Waits until the cluster is healthy, and every Raft group has its preferred leader. */
  void awaitBalanced() throws IOException {
    cluster.awaitRecovered();
    eventually()
        .atMost(BALANCE_WAIT)
        .ignoreExceptions()
        .until(() -> {
          ClusterDescription now = admin.describeCluster();
          return now.healthy()
              && now.raftGroups().stream()
                  .allMatch(group -> leader(group) == group.placement().wished().getFirst());
        });
  }

  /** Waits until the other nodes lead all Raft groups, and the status has a problem. */
  void awaitLeadersOtherThanNode1(String problem) {
    eventually()
        .untilAsserted(() -> {
          ClusterDescription now = admin.describeCluster();
          assertThat(now.problems()).anyMatch(each -> each.startsWith(problem));
          assertThat(now.raftGroups()).map(FilteredNodes::leader).isSubsetOf(2, 3);
        });
  }

  List<Long> terms() {
    return admin.describeCluster().raftGroups().stream().map(RaftGroupDescription::term).toList();
  }

  String host(int node) {
    return cluster.node(node).address().host();
  }

  private static int leader(RaftGroupDescription group) {
    return group.leader() == null ? 0 : group.leader().nodeId();
  }

  @Override
  public void close() {
    admin.close();
    cluster.close();
  }
}
