package dev.funes.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.Impairment;
import dev.funes.raft.Impairment.Cause;
import dev.funes.raft.NodeDelays;
import dev.funes.raft.PeerPort;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftGroupStatus.Follower;
import dev.funes.raft.paths.PathMap;
import dev.funes.raft.paths.PathReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 leads a Raft group of three nodes, and node 3 has the longer log of its followers. */
class HealthRuleTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId SECOND = new NodeId(2);
  private static final NodeId THIRD = new NodeId(3);
  private static final Set<NodeId> PEERS = Set.of(SECOND, THIRD);

  private final HealthRule rule = new HealthRule();
  private final List<NodeId> transfers = new ArrayList<>();
  private final Map<NodeId, NodeDelays> peerDelays =
      new HashMap<>(Map.of(SECOND, NodeDelays.NONE, THIRD, NodeDelays.NONE));
  private NodeDelays delays = NodeDelays.NONE;
  private PathMap paths = paths("", "");
  private Set<NodeId> impaired = Set.of();
  private List<Follower> followers = List.of(new Follower(SECOND, 8, 0), new Follower(THIRD, 9, 0));
  private boolean leads = true;
  private long stalledMillis;
  private long millis;
  private Impairment impairment;

  /**
   * "2>1:pr" means that node 2 cannot reach the port and raft-port of node 1, and "2>1:?" that it
   * has not verified those paths.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                                 | broken paths                                    | no report | successor | closes
          no fault                               |                                                 |     | 0 | false
          its port is blocked                    | 2>1:p 3>1:p                                     |     | 3 | true
          its raft-port is blocked               | 2>1:r 3>1:r                                     |     | 3 | true
          its entries-port is blocked            | 2>1:e 3>1:e                                     |     | 3 | true
          it reaches no other port               | 1>2:p 1>3:p                                     |     | 3 | true
          its large packets are lost             | 1>2:pre 1>3:pre 2>1:pre 3>1:pre                 |     | 3 | true
          one peer cannot forward to it          | 3>1:p                                           |     | 2 | false
          it cannot forward to one peer          | 1>3:p                                           |     | 2 | false
          it has lost one peer                   | 1>3:pre                                         | 3   | 2 | false
          two peers have lost each other         | 2>3:pre 3>2:pre                                 |     | 0 | false
          a host is down                         | 1>3:pre 2>3:pre                                 | 3   | 0 | false
          a peer has yet to notice that          | 1>3:pre 2>3:?                                   | 3   | 0 | false
          a peer's port is blocked               | 1>3:p 2>3:p                                     |     | 0 | false
          a host is down and its port blocked    | 1>3:pre 2>3:pre 2>1:p                           | 3   | 2 | false
          every entries-port is blocked          | 1>2:e 1>3:e 2>1:e 2>3:e 3>1:e 3>2:e             |     | 0 | false
          the peers have yet to notice that      | 1>2:e 1>3:e 2>1:? 2>3:? 3>1:? 3>2:?             |     | 0 | false
          every port is blocked                  | 1>2:p 1>3:p 2>1:p 2>3:p 3>1:p 3>2:p             |     | 0 | false
          no new connection opens anywhere       | 1>2:pre 1>3:pre                                 | 2 3 | 0 | false
          """)
  void brokenPaths(String name, String broken, String silent, int successor, boolean closes) {
    paths = paths(Objects.toString(broken, ""), Objects.toString(silent, ""));
    run(2_000);
    assertThat(transfers).isEmpty();
    run(3_000);
    assertThat(cannotServe()).isFalse();
    run(250);

    assertThat(Set.copyOf(transfers))
        .isEqualTo(successor == 0 ? Set.of() : Set.of(new NodeId(successor)));
    assertThat(cannotServe()).isEqualTo(closes);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                       | disk  | cpu | link | stall | node 2: disk | cpu | link | cause   | closes
          a slow disk                  | 100   | 0   | 0    | 0     | 5            | 1   | 0    | DISK    | false
          a hanging disk               | 30000 | 0   | 0    | 0     | 5            | 1   | 0    | DISK    | true
          little CPU time              | 90    | 40  | 0    | 0     | 5            | 1   | 0    | CPU     | false
          very little CPU time         | 0     | 200 | 0    | 0     | 5            | 1   | 0    | CPU     | true
          a congested link             | 0     | 0   | 400  | 0     | 5            | 1   | 0    | LINK    | false
          no commits                   | 0     | 0   | 0    | 3000  | 5            | 1   | 0    | COMMITS | false
          short delays                 | 59    | 24  | 0    | 2999  | 0            | 0   | 0    |         | false
          a peer is slow too           | 300   | 50  | 400  | 0     | 100          | 30  | 400  |         | false
          a peer's disk holds commits  | 0     | 0   | 0    | 9000  | 5000         | 0   | 0    |         | false
          """)
  void delays(
      String name,
      long disk,
      long cpu,
      long link,
      long stall,
      long theirDisk,
      long theirCpu,
      long theirLink,
      Cause cause,
      boolean closes) {
    delays = new NodeDelays(disk, cpu, link);
    stalledMillis = stall;
    peerDelays.put(SECOND, new NodeDelays(theirDisk, theirCpu, theirLink));
    run(cause == Cause.LINK ? 1_000 : 2_000);
    assertThat(transfers).isEmpty();
    run(250);
    assertThat(transfers).isEqualTo(cause == null ? List.of() : List.of(THIRD));
    run(5_000);

    assertThat(impairment == null ? null : impairment.cause()).isEqualTo(cause);
    assertThat(cannotServe()).isEqualTo(closes);
  }

  @Test
  void anIsolatedNodeClosesItsClientsOnceItLeadsNothingAndServesAgainAtOnce() {
    PathMap lost = paths("1>2:pre 1>3:pre", "2 3");
    paths = new PathMap(SELF, PEERS, lost.everyone(), lost.reports(), PEERS);
    followers = List.of(new Follower(SECOND, 8, 9_000), new Follower(THIRD, 9, 9_000));
    run(10_000);
    assertThat(cannotServe()).isFalse();
    leads = false;
    run(250);
    assertThat(cannotServe()).isTrue();

    paths = paths("", "");
    run(250);
    assertThat(cannotServe()).isFalse();
    assertThat(transfers).isEmpty();
  }

  @Test
  void aNodeStaysImpairedUntilItHasBeenWellForTenSeconds() {
    delays = new NodeDelays(100, 0, 0);
    run(2_250);
    delays = NodeDelays.NONE;
    run(10_000);
    assertThat(impairment).isNotNull();
    run(250);
    assertThat(impairment).isNull();
    assertThat(transfers).hasSize(1);
  }

  @Test
  void aVerySlowNodeServesClientsAgainAsSoonAsAPeerFails() {
    delays = new NodeDelays(2_000, 0, 0);
    run(5_250);
    assertThat(cannotServe()).isTrue();
    peerDelays.remove(THIRD);
    run(250);
    assertThat(cannotServe()).isFalse();
  }

  @Test
  void aLeaderKeepsAStallThatAnotherHasGivenUpOn() {
    stalledMillis = 3_000;
    impaired = Set.of(SECOND);
    run(1_000);
    impaired = Set.of();
    run(600_000);
    assertThat(transfers).isEmpty();

    stalledMillis = 0;
    run(250);
    stalledMillis = 3_000;
    run(2_250);
    assertThat(transfers).containsExactly(THIRD);
  }

  @Test
  void attemptsBackOffWhileNoPeerCanReportThatItsLinkIsSlowToo() {
    peerDelays.clear();
    delays = new NodeDelays(0, 0, 400);
    run(300_000);
    assertThat(transfers).hasSize(8);

    delays = NodeDelays.NONE;
    run(20_000);
    delays = new NodeDelays(0, 0, 400);
    run(1_250);
    assertThat(transfers).hasSize(9);
  }

  @Test
  void neitherAnImpairedNorASilentFollowerIsASuccessor() {
    delays = new NodeDelays(0, 0, 400);
    impaired = Set.of(THIRD);
    run(1_250);
    assertThat(transfers).containsExactly(SECOND);

    followers = List.of(new Follower(SECOND, 8, 10_000), new Follower(THIRD, 9, 0));
    run(60_000);
    assertThat(transfers).hasSize(1);
  }

  @Test
  void theBalancerGivesLeadershipOnlyToANodeThatWouldKeepIt() {
    assertThat(wouldKeep(Set.of())).isTrue();
    assertThat(wouldKeep(Set.of(SECOND))).as("stuck").isFalse();
    for (String broken : List.of("1>2:e", "2>1:p", "3>2:r", "2>3:p")) {
      paths = paths(broken, "");
      assertThat(wouldKeep(Set.of())).as(broken).isFalse();
    }
    paths = paths("1>3:pre 2>3:pre", "3");
    assertThat(wouldKeep(Set.of())).as("a third host is down").isTrue();
    impaired = Set.of(SECOND);
    assertThat(wouldKeep(Set.of())).as("impaired").isFalse();
  }

  private boolean wouldKeep(Set<NodeId> stuck) {
    LedGroup group = new LedGroup(group().status(), 0, stuck);
    return Successors.wouldKeep(
        SECOND, group, new Observation(delays, peerDelays, impaired, paths, List.of(group)));
  }

  private boolean cannotServe() {
    return impairment != null && impairment.cannotServe();
  }

  private void run(long duration) {
    for (long end = millis + duration; millis < end; millis += 250) {
      List<LedGroup> led = leads ? List.of(group()) : List.of();
      var asked = rule.needsPeerDelays(delays, led) ? peerDelays : Map.<NodeId, NodeDelays>of();
      var decision = rule.decide(new Observation(delays, asked, impaired, paths, led), millis);
      impairment = decision.impairment();
      transfers.addAll(decision.transfers().values());
    }
  }

  private LedGroup group() {
    var status = new RaftGroupStatus(new RaftGroupId(1), 1, 10, 9, 9, SELF, true, followers);
    return new LedGroup(status, stalledMillis, Set.of());
  }

  private static PathMap paths(String broken, String silent) {
    Set<NodeId> everyone = Set.of(SELF, SECOND, THIRD);
    Map<NodeId, PathReport> reports = new HashMap<>();
    for (NodeId node : everyone) {
      if (!broken.isEmpty() && !silent.contains(node.toString())) {
        reports.put(node, report(node, broken));
      }
    }
    return new PathMap(SELF, PEERS, everyone, reports, Set.of());
  }

  private static PathReport report(NodeId from, String paths) {
    Map<NodeId, Set<PeerPort>> broken = new HashMap<>();
    Set<NodeId> unverified = new HashSet<>();
    for (String path : paths.split(" ", -1)) {
      NodeId to = new NodeId(path.charAt(2) - '0');
      if (path.startsWith(from + ">") && path.endsWith("?")) {
        unverified.add(to);
      } else if (path.startsWith(from + ">")) {
        broken.put(
            to,
            Stream.of(PeerPort.values())
                .filter(port -> path.indexOf(port.setting().charAt(0)) >= 0)
                .collect(Collectors.toSet()));
      }
    }
    return new PathReport(true, true, 1, broken, unverified, Set.of());
  }
}
