package dev.funes.broker.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.Topology;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.LedRaftGroup;
import dev.funes.proto.v1.NodeReportResponse;
import dev.funes.raft.RaftGroupStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaderClaimsTest {
  private static final RaftGroupId GROUP = new RaftGroupId(1);
  private static final List<NodeId> DESIRED = ids(1, 2, 3);

  @Test
  void theHighestTermWins() {
    assertThat(merge(List.of(leads(1, 4), leads(2, 5), follows(3)), List.of()).leader())
        .isEqualTo(new NodeId(2));
    assertThat(merge(List.of(leads(1, 6), leads(2, 5), follows(3)), List.of()).leader())
        .isEqualTo(new NodeId(1));
  }

  @Test
  void theLocalReplicaOverridesAnOlderReport() {
    List<NodeReportResponse> reports = List.of(leads(1, 4), follows(2), follows(3));

    assertThat(merge(reports, local(5, new NodeId(3))))
        .isEqualTo(new Topology.Replicas(new NodeId(3), DESIRED, DESIRED, ids(3)));
    assertThat(merge(reports, local(5, null)).leader()).isNull();
    assertThat(merge(reports, local(4, null)))
        .isEqualTo(new Topology.Replicas(new NodeId(1), DESIRED, DESIRED, DESIRED));
  }

  @Test
  void aNodeThatDoesNotRespondIsNeitherLeaderNorInSync() {
    assertThat(merge(List.of(follows(2), follows(3)), local(4, new NodeId(1))).leader()).isNull();
    assertThat(merge(List.of(leads(2, 4), follows(3)), List.of()).inSync()).isEqualTo(ids(2, 3));
  }

  private static Topology.Replicas merge(
      List<NodeReportResponse> reports, List<RaftGroupStatus> local) {
    return new LeaderClaims(reports, local).replicas(GROUP, DESIRED);
  }

  private static List<RaftGroupStatus> local(long term, @Nullable NodeId leader) {
    return List.of(new RaftGroupStatus(GROUP, term, 0, 0, 0, leader, false, List.of()));
  }

  private static NodeReportResponse follows(int node) {
    return NodeReportResponse.newBuilder().setNodeId(node).build();
  }

  private static NodeReportResponse leads(int node, long term) {
    List<Integer> all = List.of(1, 2, 3);
    return follows(node).toBuilder()
        .addLed(
            LedRaftGroup.newBuilder()
                .setRaftGroup(GROUP.value())
                .setTerm(term)
                .addAllVoters(all)
                .addAllInSync(all))
        .build();
  }

  private static List<NodeId> ids(int... values) {
    return IntStream.of(values).mapToObj(NodeId::new).toList();
  }
}
