package dev.funes.broker.routing;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Node 1 of a cluster of three, with one data Raft group. */
final class FakeRaftState implements LocalRaftState {
  static final NodeId SELF = new NodeId(1);
  static final NodeId SECOND = new NodeId(2);
  static final NodeId THIRD = new NodeId(3);

  boolean hasReplica = true;
  boolean leadsMetadata;
  @Nullable NodeId leader;

  @Override
  public NodeId self() {
    return SELF;
  }

  @Override
  public ClusterView view() {
    List<NodeEndpoint> nodes =
        Stream.of(SELF, SECOND, THIRD)
            .map(id ->
                new NodeEndpoint(id, "127.0.0.1", 1_000 + id.value(), 2_000 + id.value(), "a"))
            .toList();
    return ClusterView.empty(
        new Placement(
            "test", nodes, 3, 1, Map.of(new RaftGroupId(1), List.of(SELF, SECOND, THIRD))));
  }

  @Override
  public boolean hasReplica(RaftGroupId group) {
    return hasReplica;
  }

  @Override
  public @Nullable NodeId leader(RaftGroupId group) {
    return leader;
  }

  @Override
  public boolean leadsMetadata() {
    return leadsMetadata;
  }
}
