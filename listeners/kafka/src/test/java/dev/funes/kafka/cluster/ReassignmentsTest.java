package dev.funes.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.Topology;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.junit.jupiter.api.Test;

class ReassignmentsTest {
  @Test
  void listsThePartitionsWhoseVotersDifferFromTheirPlacement() {
    Placement placement = Placement.of("c", List.of(new NodeEndpoint(new NodeId(1), "h", 1, 2)));
    Topic topic = new Topic("t", 1, 2, LogSettings.DEFAULTS);
    Map<RaftGroupId, Topology.Replicas> raftGroups =
        Map.of(
            placement.raftGroupOf(topic.partition(0)),
                new Topology.Replicas(new NodeId(1), ids(1, 2, 3), ids(3, 2, 1), ids(1)),
            placement.raftGroupOf(topic.partition(1)),
                new Topology.Replicas(new NodeId(1), ids(1, 2, 4), ids(1, 2, 3), ids(1)));
    Topology topology =
        new Topology(
            new NodeId(1),
            ClusterView.empty(placement).with(topic),
            true,
            Map.of(),
            Map.of(),
            raftGroups);

    assertThat(
            ReassignmentsHandler.response(topology, new ListPartitionReassignmentsRequestData())
                .topics())
        .flatExtracting(OngoingTopicReassignment::partitions)
        .containsExactly(
            new OngoingPartitionReassignment()
                .setPartitionIndex(1)
                .setReplicas(List.of(1, 2, 4, 3))
                .setAddingReplicas(List.of(4))
                .setRemovingReplicas(List.of(3)));
  }

  private static List<NodeId> ids(int... values) {
    return IntStream.of(values).mapToObj(NodeId::new).toList();
  }
}
