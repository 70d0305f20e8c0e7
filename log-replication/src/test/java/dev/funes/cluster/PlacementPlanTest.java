package dev.funes.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PlacementPlan.ReplicaMove;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PlacementPlanTest {
  private static final int ROUNDS = 300;
  private static final ClusterMembers BALANCING = ClusterMembers.NONE.withBalancing(true);

  @Test
  void leavesANewClusterAsItIs() {
    for (int nodes = 1; nodes <= Placement.NODES_MAX; nodes++) {
      Placement placement = Placement.of("c", nodes(nodes));

      assertThat(PlacementPlan.of(placement, BALANCING)).as("%d nodes", nodes).isEmpty();
    }
  }

  @Test
  void aNewNodeGetsNothingWithoutBalancing() {
    assertThat(
            PlacementPlan.of(
                new Placement("c", nodes(3), 3, 6).with(node(4, "")), ClusterMembers.NONE))
        .isEmpty();
  }

  @Test
  void aNewNodeGetsItsShareAndNothingElseMoves() {
    Placement placement = new Placement("c", nodes(3), 3, 6).with(node(4, ""));

    List<ReplicaMove> moves = PlacementPlan.of(placement, BALANCING);

    List<ReplicaMove> data = moves.stream().filter(ReplicaMove::movesData).toList();
    assertThat(data).hasSize(4); // 18 replicas on 4 nodes: 4 or 5 each
    assertThat(data).allMatch(move -> move.to().contains(new NodeId(4)));
    assertThat(data).extracting(ReplicaMove::group).doesNotHaveDuplicates();
  }

  @Test
  void aSuccessorTakesThePlaceOfTheOldOneInEveryRaftGroup() {
    Placement placement = new Placement("c", nodes(3), 3, 6).with(node(4, ""));
    ClusterMembers members =
        ClusterMembers.NONE.withDuty(new NodeId(2), new NodeDuty.Replaced(new NodeId(4)));

    Placement after = applied(placement, PlacementPlan.of(placement, members));

    for (RaftGroupId group : placement.dataRaftGroups()) {
      List<NodeId> expected = new ArrayList<>(placement.replicas(group));
      expected.replaceAll(node -> node.equals(new NodeId(2)) ? new NodeId(4) : node);
      assertThat(after.replicas(group)).isEqualTo(expected);
    }
  }

  @Test
  void aDrainThatHasNowhereToGoMovesNothing() {
    Placement placement = new Placement("c", nodes(3), 3, 6);
    ClusterMembers members = ClusterMembers.NONE.withDuty(new NodeId(2), new NodeDuty.Drained());

    assertThat(PlacementPlan.of(placement, members)).isEmpty();
  }

  @Test
  void everyPlanEndsBalancedWithoutUnnecessaryMoves() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    Random random = new Random(seed);
    for (int round = 0; round < ROUNDS; round++) {
      Placement placement = randomPlacement(random, false);
      ClusterMembers members = randomMembers(random, placement);
      String what = "seed " + seed + " round " + round + " " + placement + " " + members.duties();

      List<ReplicaMove> moves = PlacementPlan.of(placement, members.withBalancing(true));
      Placement after = applied(placement, moves);

      Map<NodeId, Integer> loads = loads(after);
      List<Integer> active = new ArrayList<>();
      loads.forEach((node, load) -> {
        if (members.duty(node).isActive()) {
          active.add(load);
        } else {
          assertThat(load).as(what).isZero();
        }
      });
      assertThat(active.stream().max(Integer::compare).orElseThrow())
          .as(what)
          .isLessThanOrEqualTo(active.stream().min(Integer::compare).orElseThrow() + 1);
      assertThat(PlacementPlan.of(after, members.withBalancing(true))).as(what).isEmpty();
      assertThat(moves.stream().filter(ReplicaMove::movesData).count())
          .as(what)
          .isLessThanOrEqualTo(movesNeededAtMost(placement, members));
      assertLeadershipIsBalanced(after, what);
    }
  }

  @Test
  void replicasOfARaftGroupAreSpreadOverZonesWhenThereAreEnough() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    Random random = new Random(seed);
    for (int round = 0; round < ROUNDS; round++) {
      Placement placement = randomPlacement(random, true);
      Set<String> zones = new HashSet<>();
      placement.nodes().forEach(node -> zones.add(node.zone()));

      Placement after = applied(placement, PlacementPlan.of(placement, BALANCING));

      for (RaftGroupId group : after.dataRaftGroups()) {
        Set<String> used = new HashSet<>();
        for (NodeId id : after.replicas(group)) {
          NodeEndpoint node = after.node(id);
          assertThat(node).isNotNull();
          used.add(node == null ? "" : node.zone());
        }
        assertThat(used)
            .as("seed %d round %d raft group %s of %s", seed, round, group, after)
            .hasSize(Math.min(zones.size(), after.replicationFactor()));
      }
      assertThat(PlacementPlan.of(after, BALANCING)).as("seed %d round %d", seed, round).isEmpty();
    }
  }

  @Test
  void eachMoveChangesOneReplicaOrNone() {
    long seed = Long.getLong("funes.seed", System.nanoTime());
    Random random = new Random(seed);
    for (int round = 0; round < ROUNDS; round++) {
      Placement placement = randomPlacement(random, random.nextBoolean());
      ClusterMembers members = randomMembers(random, placement).withBalancing(true);
      for (ReplicaMove move : PlacementPlan.of(placement, members)) {
        Set<NodeId> stay = new HashSet<>(move.from());
        stay.retainAll(move.to());
        assertThat(stay)
            .as("seed %d round %d %s", seed, round, move)
            .hasSizeGreaterThanOrEqualTo(move.from().size() - 1);
      }
    }
  }

  /** Asserts that no single leadership transfer would improve the balance. */
  private static void assertLeadershipIsBalanced(Placement after, String what) {
    Map<NodeId, Integer> leads = new TreeMap<>();
    after.nodes().forEach(node -> leads.put(node.id(), 0));
    after
        .dataRaftGroups()
        .forEach(group -> leads.merge(after.preferredLeader(group), 1, Integer::sum));
    for (RaftGroupId group : after.dataRaftGroups()) {
      int from = leads.getOrDefault(after.preferredLeader(group), 0);
      for (NodeId other : after.replicas(group)) {
        assertThat(from - leads.getOrDefault(other, 0)).as(what).isLessThanOrEqualTo(1);
      }
    }
  }

  private static long movesNeededAtMost(Placement placement, ClusterMembers members) {
    long active =
        placement.nodes().stream().filter(node -> members.duty(node.id()).isActive()).count();
    int replicas = placement.replicationFactor() * placement.dataRaftGroupCount();
    long floor = replicas / active;
    long needed = 0;
    for (Map.Entry<NodeId, Integer> load : loads(placement).entrySet()) {
      boolean stays = members.duty(load.getKey()).isActive();
      // A replica of a drained node may move a second time during balancing.
      needed += stays ? Math.max(0, load.getValue() - floor) : 2L * load.getValue();
    }
    return needed;
  }

  private static Map<NodeId, Integer> loads(Placement placement) {
    Map<NodeId, Integer> loads = new TreeMap<>();
    placement
        .nodes()
        .forEach(node -> loads.put(node.id(), placement.dataRaftGroupsOf(node.id()).size()));
    return loads;
  }

  private static Placement applied(Placement placement, List<ReplicaMove> moves) {
    Placement now = placement;
    for (ReplicaMove move : moves) {
      assertThat(now.replicas(move.group())).isEqualTo(move.from());
      now = now.withReplicas(move.group(), move.to());
    }
    return now;
  }

  private static Placement randomPlacement(Random random, boolean zoned) {
    int nodeCount = 1 + random.nextInt(12);
    List<NodeEndpoint> nodes = new ArrayList<>();
    for (int id = 1; id <= nodeCount; id++) {
      nodes.add(node(id, zoned ? "zone-" + random.nextInt(3) : ""));
    }
    int replicationFactor = 1 + random.nextInt(Math.min(3, nodeCount));
    Placement placement = new Placement("c", nodes, replicationFactor, 1 + random.nextInt(20));
    for (RaftGroupId group : placement.dataRaftGroups()) {
      List<NodeId> ids = new ArrayList<>(nodes.stream().map(NodeEndpoint::id).toList());
      Collections.shuffle(ids, random);
      placement = placement.withReplicas(group, ids.subList(0, replicationFactor));
    }
    return placement;
  }

  private static ClusterMembers randomMembers(Random random, Placement placement) {
    ClusterView view = ClusterView.empty(placement);
    ClusterMembers members = ClusterMembers.NONE;
    for (NodeEndpoint node : placement.nodes()) {
      NodeId other = placement.nodes().get(random.nextInt(placement.nodes().size())).id();
      NodeDuty duty =
          switch (random.nextInt(4)) {
            case 0 -> new NodeDuty.Drained();
            case 1 -> new NodeDuty.Replaced(other);
            default -> new NodeDuty.Active();
          };
      if (view.with(placement, members).dutyProblem(node.id(), duty) == null) {
        members = members.withDuty(node.id(), duty);
      }
    }
    return members;
  }

  private static List<NodeEndpoint> nodes(int count) {
    List<NodeEndpoint> nodes = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      nodes.add(node(id, ""));
    }
    return nodes;
  }

  private static NodeEndpoint node(int id, String zone) {
    return new NodeEndpoint(new NodeId(id), "host" + id, 7070, 7080, zone);
  }
}
