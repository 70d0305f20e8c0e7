package dev.funes.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.broker.BrokerException;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeDuty;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.NodeAddress;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.RaftReplica;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The changes that are allowed while Raft groups move, given the status that the nodes report. */
class RaftGroupMovesTest {
  private static final NodeId FOUR = new NodeId(4);

  private static final ClusterView VIEW =
      ClusterView.empty(
          new Placement(
              "test",
              IntStream.rangeClosed(1, 4)
                  .mapToObj(id -> new NodeEndpoint(new NodeId(id), "h" + id, 7070, 7080))
                  .toList(),
              3,
              2));

  private static final RaftGroup METADATA = raftGroup(0, List.of(1, 2, 3, 4), List.of(1, 2, 3, 4));
  private static final RaftGroup SETTLED = raftGroup(1, List.of(1, 2, 3), List.of(3, 2, 1));

  @Test
  void nothingMovesWhileLeadershipChanges() {
    assertThat(PlacementDriver.waitsFor(VIEW, cluster(METADATA, SETTLED))).isEmpty();

    assertThat(
            PlacementDriver.waitsFor(
                VIEW, cluster(METADATA, raftGroup(1, List.of(1, 2, 3), List.of()))))
        .isEqualTo("raft group 1: its voters are currently unknown");
  }

  @Test
  void nothingWaitsForANodeThatIsDownAndLeaving() {
    ClusterView drained =
        VIEW.with(VIEW.placement(), VIEW.members().withDuty(FOUR, new NodeDuty.Drained()));
    RaftGroup.Builder metadata =
        raftGroup(0, List.of(1, 2, 3, 4), List.of(1, 2, 3)).toBuilder()
            .addListeners(4)
            .setState("promoting node 4");
    assertThat(PlacementDriver.waitsFor(drained, cluster(metadata.build())))
        .endsWith("promoting node 4");

    metadata.setReplicas(3, replica(4, false));
    assertThat(PlacementDriver.waitsFor(VIEW, cluster(metadata.build())))
        .endsWith("promoting node 4");
    assertThat(PlacementDriver.waitsFor(drained, cluster(metadata.build()))).isEmpty();

    metadata
        .clearListeners()
        .clearWished()
        .addAllWished(List.of(1, 2, 3))
        .setState("adding node 4");
    assertThat(PlacementDriver.waitsFor(drained, cluster(metadata.build()))).isEmpty();
  }

  @Test
  void theStateNamesTheNextChangeOfRoles() {
    RaftGroup.Builder group = raftGroup(0, List.of(1, 2, 4), List.of(1, 2, 3)).toBuilder();
    List<Integer> listeners = List.of(3);

    assertThat(RaftGroupState.of(group, listeners, List.of())).isEqualTo("adding node 4");
    group.addListeners(4).addListeners(5);
    assertThat(RaftGroupState.of(group, listeners, List.of())).isEqualTo("promoting node 4");
    group.addVoters(4).clearListeners().addListeners(5);
    assertThat(RaftGroupState.of(group, listeners, List.of())).isEqualTo("removing node 5");
    group.clearListeners();
    assertThat(RaftGroupState.of(group, listeners, List.of())).isEqualTo("demoting node 3");
    group.clearVoters().addAllVoters(group.getWishedList()).addListeners(3);
    assertThat(RaftGroupState.of(group, listeners, List.of())).isEmpty();
  }

  @Test
  void aMovingRaftGroupCountsAsARemainingMove() {
    assertThat(ClusterStatus.moving(List.of(METADATA, SETTLED))).isZero();
    assertThat(ClusterStatus.moving(List.of(SETTLED.toBuilder().setState("being added").build())))
        .isOne();
    assertThat(
            ClusterStatus.moving(
                List.of(
                    METADATA,
                    raftGroup(1, List.of(1, 2, 3), List.of(1, 2, 3, 4)),
                    raftGroup(2, List.of(1, 2, 3), List.of(1, 2, 4)),
                    raftGroup(3, List.of(1, 2, 3), List.of()),
                    raftGroup(4, List.of(1, 2, 3), List.of(1, 2, 3)))))
        .isEqualTo(3);
  }

  @Test
  void aNodeIsRemovedOnlyWhenNoQuorumCountsOnIt() {
    assertThatCode(() -> NodeRemovalCheck.requireRemovable(FOUR, cluster(METADATA, SETTLED)))
        .doesNotThrowAnyException();

    assertNotYet(
        "raft group 2: node 4 is still a voter",
        METADATA,
        SETTLED,
        raftGroup(2, List.of(1, 2, 3), List.of(1, 2, 3, 4)));
    assertNotYet(
        "raft group 2: its voters are currently unknown",
        METADATA,
        SETTLED,
        raftGroup(2, List.of(1, 2, 3), List.of()));
    assertNotYet(
        "raft group 0: a previously removed node is still a voter",
        raftGroup(0, List.of(1, 2, 3, 4), List.of(1, 2, 3, 4, 5)),
        SETTLED);
  }

  @Test
  void aNodeIsNotRemovedWhenThoseThatStayHaveNoQuorum() {
    RaftGroup.Builder metadata = METADATA.toBuilder().clearReplicas();
    for (int node = 1; node <= 4; node++) {
      metadata.addReplicas(replica(node, node != 3));
    }
    assertThatCode(
            () -> NodeRemovalCheck.requireRemovable(FOUR, cluster(metadata.build(), SETTLED)))
        .doesNotThrowAnyException();

    metadata.setReplicas(0, replica(1, false));

    assertNotYet(
        "raft group 0: the remaining nodes [1, 2, 3] would have no majority (1 reachable)",
        metadata.build(),
        SETTLED);
  }

  /** The metadata Raft group rejects this removal permanently, so this check does not. */
  @Test
  void aNodeOnWhichARaftGroupIsPlacedIsLeftToTheMetadata() {
    assertThatCode(() ->
            NodeRemovalCheck.requireRemovable(
                FOUR,
                cluster(
                    raftGroup(0, List.of(1, 2, 3, 4), List.of()),
                    raftGroup(1, List.of(1, 2, 4), List.of(1, 2, 4)))))
        .doesNotThrowAnyException();
  }

  private static void assertNotYet(String message, RaftGroup... groups) {
    assertThatThrownBy(() -> NodeRemovalCheck.requireRemovable(FOUR, cluster(groups)))
        .isInstanceOfSatisfying(
            BrokerException.class,
            problem -> {
              assertThat(problem.error().code()).isEqualTo(dev.funes.broker.ErrorCode.RETRY);
              assertThat(problem.error().message()).startsWith(message);
            });
  }

  private static DescribeClusterResponse cluster(RaftGroup... groups) {
    return DescribeClusterResponse.newBuilder().addAllRaftGroups(List.of(groups)).build();
  }

  private static RaftReplica replica(int node, boolean answers) {
    RaftReplica.Builder replica =
        RaftReplica.newBuilder().setAddress(NodeAddress.newBuilder().setNodeId(node));
    return answers ? replica.setAppliedIndex(1).build() : replica.build();
  }

  private static RaftGroup raftGroup(int id, List<Integer> wished, List<Integer> voters) {
    return RaftGroup.newBuilder()
        .setRaftGroup(id)
        .setLeader(NodeAddress.newBuilder().setNodeId(1))
        .addAllWished(wished)
        .addAllVoters(voters)
        .addAllReplicas(wished.stream().map(node -> replica(node, true)).toList())
        .build();
  }
}
