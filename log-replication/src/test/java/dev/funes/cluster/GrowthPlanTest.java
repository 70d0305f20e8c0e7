package dev.funes.cluster;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.cluster.PlacementPlan.ReplicaMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans that add Raft groups, and the placement of partitions on them. */
class GrowthPlanTest {
  private static final ClusterMembers BALANCING =
      ClusterMembers.NONE.withFounded().withBalancing(true);

  @Test
  void aRequestedLeaderGetsNewTopicsWhileTheBalanceAllowsIt() {
    ClusterView view = view(founded(3, 0));
    NodeId requested = new NodeId(2);
    List<NodeId> leaders = new ArrayList<>();

    for (long id = 1; id <= 304; id++) {
      Topic topic = new Topic("topic-" + id, id, 1, TopicConfigs.DEFAULT_SETTINGS);
      view = view.with(topic, requested);
      leaders.add(
          view.placement().preferredLeader(view.placement().raftGroupOf(topic.partition(0))));
    }

    assertThat(leaders.subList(0, 4)).containsOnly(requested);
    assertThat(count(leaders.stream()).values()).containsExactlyInAnyOrder(96L, 112L, 96L);
  }

  @Test
  void aRequestedLeaderWithoutARaftGroupIsIgnored() {
    ClusterView view = view(founded(3, 0));
    Topic topic = new Topic("jobs", 1, 2, TopicConfigs.DEFAULT_SETTINGS);

    assertThat(raftGroups(view.with(topic, new NodeId(9)), 1))
        .isEqualTo(raftGroups(view.with(topic), 1));
  }

  @Test
  void theDefaultClusterGrowsToSixNodesWithOneLeaderEach() {
    Placement grown = grow(founded(Placement.defaultDataRaftGroupCount(3), 0), 6, 0);

    assertThat(grown.dataRaftGroupCount()).isEqualTo(6);
    assertThat(leads(grown).values()).hasSize(6).containsOnly(1L);
  }

  @Test
  void newNodesTakeExistingReplicasBeforeRaftGroupsAreAdded() {
    Placement grown = grow(founded(3, 0), 6, 0);

    assertThat(
            count(grown.hashedRaftGroups().stream().flatMap(id -> grown.replicas(id).stream()))
                .values())
        .hasSize(6)
        .containsOnly(1L, 2L);
    assertThat(leads(grown).values()).hasSize(6).containsOnly(1L);
  }

  @Test
  void raftGroupsAreAddedWithoutMovingOthersUnlessBalancingIsOn() {
    List<ReplicaMove> moves =
        PlacementPlan.of(
            RaftGroupGrowth.withTarget(founded(3, 0).with(node(4, 0)), 5),
            ClusterMembers.NONE.withFounded());

    assertThat(moves)
        .hasSize(2)
        .allMatch(ReplicaMove::adds)
        .allMatch(move -> move.to().contains(new NodeId(4)));
  }

  @Test
  void theRemainingMovesFollowThePlanAndItsChanges() {
    Placement now = RaftGroupGrowth.withTarget(founded(3, 0).with(node(4, 0)).with(node(5, 0)), 5);
    RemainingReplicaMoves remaining = new RemainingReplicaMoves();
    List<ReplicaMove> moves = PlacementPlan.of(now, BALANCING);
    for (int made = 0; made < moves.size(); made++) {
      assertThat(remaining.count(now, BALANCING)).isEqualTo(moves.size() - made);
      now = moves.get(made).applyTo(now);
    }

    assertThat(remaining.count(now, BALANCING)).isZero();
    assertThat(remaining.count(RaftGroupGrowth.withTarget(now, 7), BALANCING))
        .isGreaterThanOrEqualTo(2);
    assertThat(remaining.count(now, BALANCING.withDuty(new NodeId(5), new NodeDuty.Drained())))
        .isGreaterThanOrEqualTo(3);
  }

  @Test
  void aDrainedNodeFoundsNothing() {
    List<ReplicaMove> moves =
        PlacementPlan.of(
            RaftGroupGrowth.withTarget(founded(3, 0).with(node(4, 0)), 6),
            BALANCING.withDuty(new NodeId(4), new NodeDuty.Drained()));

    assertThat(moves).hasSize(3).noneMatch(move -> move.to().contains(new NodeId(4)));
  }

  @Test
  void narrowTopicsFillTheAddedRaftGroupsAndWideOnesUseAll() {
    ClusterView view = withTopic(view(founded(3, 0)), 30);
    view = view.with(grow(view.placement(), 5, 0), view.members());

    view = withTopic(withTopic(view, 2), 5);

    assertThat(raftGroups(view, 2)).containsExactlyInAnyOrder(4, 5);
    assertThat(raftGroups(view, 3)).containsExactlyInAnyOrder(1, 2, 3, 4, 5);
  }

  @Test
  void aRaftGroupWithoutALeaderGetsNoPartitions() {
    Placement placement = founded(3, 0);
    ClusterView view =
        view(RaftGroupGrowth.withFounding(placement, placement.replicas(new RaftGroupId(1))));

    assertThat(raftGroups(withTopic(view, 8), 1)).containsOnly(1, 2, 3);
  }

  @Test
  void aSingleRaftGroupTakesEveryPartition() {
    assertThat(raftGroups(withTopic(view(founded(1, 0)), 3), 1)).containsExactly(1, 1, 1);
  }

  @Test
  void aPlanForZonesOfUnequalSizeEnds() {
    Placement placement = founded(6, 3);
    for (int id = 4; id <= 100; id++) {
      placement = placement.with(node(id, id % 10 == 0 ? 3 : 2));
    }

    Placement grown = carryOut(RaftGroupGrowth.withTarget(placement, 100), BALANCING);

    assertThat(grown.readyRaftGroupCount()).isEqualTo(100);
    assertSpreadOverZones(grown, 3);
    assertThat(leads(grown).values()).hasSize(100).containsOnly(1L);
  }

  /** Zero zones means that no node names one. */
  @ParameterizedTest
  @ValueSource(ints = {0, 4})
  void aHundredNodesShareAHundredThousandPartitionsAndShrinkAgain(int zones) {
    ClusterView view = withTopic(view(founded(6, zones)), 600);
    List<Integer> first = raftGroups(view, 1);
    RaftGroupId coordinator = view.placement().raftGroupOfConsumerGroup("billing");
    view = view.with(grow(view.placement(), 100, zones), view.members());
    for (int i = 0; view.partitionCount() < 100_000; i++) {
      int partitions = i % 10 == 0 ? 2_000 : 1 + i * 37 % 90;
      view = withTopic(view, Math.min(partitions, 100_000 - view.partitionCount()));
    }

    Placement grown = view.placement();
    assertThat(leads(grown).values()).hasSize(100).containsOnly(1L);
    assertThat(replicas(grown).values()).hasSize(100).containsOnly(3L);
    assertThat(raftGroups(view, 1)).isEqualTo(first);
    assertThat(grown.raftGroupOfConsumerGroup("billing")).isEqualTo(coordinator);
    Map<RaftGroupId, Long> partitions =
        count(view.topics().stream().flatMap(Topic::partitions).map(grown::raftGroupOf));
    assertThat(partitions.values()).hasSize(100).allMatch(count -> Math.abs(count - 1_000) <= 1);
    for (Topic topic : view.topics()) {
      List<Integer> placed = raftGroups(view, topic.topicId());
      assertThat(
              IntStream.range(1, placed.size())
                  .filter(i -> placed.get(i).equals(placed.get(i - 1))))
          .isEmpty();
    }
    assertSpreadOverZones(grown, zones);

    ClusterMembers draining = BALANCING;
    for (int id = 21; id <= 100; id++) {
      draining = draining.withDuty(new NodeId(id), new NodeDuty.Drained());
    }
    Placement shrunk = carryOut(grown, draining);
    assertThat(leads(shrunk).values()).hasSize(20).containsOnly(5L);
    assertThat(replicas(shrunk).values()).hasSize(20).containsOnly(15L);
    assertThat(shrunk.partitions()).isEqualTo(grown.partitions());
    assertSpreadOverZones(shrunk, zones);
  }

  private static void assertSpreadOverZones(Placement placement, int zones) {
    Map<NodeId, String> zoneOf =
        placement.nodes().stream().collect(toMap(NodeEndpoint::id, NodeEndpoint::zone));
    for (List<NodeId> replicas : placement.dataReplicas().values()) {
      assertThat(replicas.stream().map(zoneOf::get).distinct()).hasSize(zones == 0 ? 1 : 3);
    }
  }

  private static Placement founded(int raftGroups, int zones) {
    return new Placement(
        "test", List.of(node(1, zones), node(2, zones), node(3, zones)), 3, raftGroups);
  }

  private static NodeEndpoint node(int id, int zones) {
    return new NodeEndpoint(
        new NodeId(id), "node" + id, 7070, 7080, zones == 0 ? "" : "zone" + id % zones);
  }

  /** Adds nodes and balances. */
  private static Placement grow(Placement placement, int nodes, int zones) {
    Placement grown = placement;
    for (int id = placement.nodes().size() + 1; id <= nodes; id++) {
      grown = grown.with(node(id, zones));
    }
    return carryOut(RaftGroupGrowth.withTarget(grown, nodes), BALANCING);
  }

  private static Placement carryOut(Placement placement, ClusterMembers members) {
    Placement now = placement;
    for (ReplicaMove move : PlacementPlan.of(placement, members)) {
      now = move.applyTo(now);
    }
    return now;
  }

  private static ClusterView view(Placement placement) {
    return ClusterView.empty(placement).withFeatureLevel(FeatureLevel.SUPPORTED);
  }

  private static ClusterView withTopic(ClusterView view, int partitions) {
    long id = view.lastTopicId() + 1;
    return view.with(new Topic("topic-" + id, id, partitions, TopicConfigs.DEFAULT_SETTINGS));
  }

  private static List<Integer> raftGroups(ClusterView view, long topicId) {
    return view.topic(topicId)
        .partitions()
        .map(id -> view.placement().raftGroupOf(id).value())
        .toList();
  }

  private static Map<NodeId, Long> leads(Placement placement) {
    return count(placement.dataReplicas().values().stream().map(List::getFirst));
  }

  private static Map<NodeId, Long> replicas(Placement placement) {
    return count(placement.dataReplicas().values().stream().flatMap(List::stream));
  }

  private static <T> Map<T, Long> count(Stream<T> values) {
    return values.collect(groupingBy(Function.identity(), counting()));
  }
}
