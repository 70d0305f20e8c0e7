package dev.funes.broker.cluster;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeDuty;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.PlacementPlan;
import dev.funes.cluster.PlacementPlan.ReplicaMove;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.RaftReplica;
import dev.funes.replication.metadata.PlacementOutcome;
import dev.funes.replication.node.Replica;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out placement changes on the metadata leader, one Raft group at a time. The next move
 * starts only when the voters of every Raft group match the placement and have caught up. The
 * driver is stateless, so a new metadata leader continues the work. Called on one thread.
 */
final class PlacementDriver {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementDriver.class);

  private final Replica replica;
  private final ClusterStatus cluster;
  private volatile boolean busy;
  private String lastReason = "";

  PlacementDriver(Replica replica, ClusterStatus cluster) {
    this.replica = replica;
    this.cluster = cluster;
  }

  void check() {
    if (busy || !replica.metadata().leads()) {
      return;
    }
    ClusterView view = replica.view();
    if (!view.members().founded() || !hasWork(view)) {
      return;
    }
    busy = true;
    var _ =
        cluster
            .describe()
            .thenCompose(status -> step(view, status))
            .whenComplete((_, failure) -> {
              busy = false;
              if (failure != null) {
                LOG.warn("the replica placement check failed and will be retried", failure);
              }
            });
  }

  private static boolean hasWork(ClusterView view) {
    return view.members().balancing()
        || view.placement().growth().founding()
        || removableNode(view) != null
        || PlacementPlan.next(view.placement(), view.members()) != null;
  }

  private CompletableFuture<?> step(ClusterView view, DescribeClusterResponse status) {
    Placement placement = view.placement();
    RaftGroupId last = placement.dataRaftGroups().getLast();
    // Even if a founder is down: it can be replaced only after this.
    if (placement.isFounding(last) && hasReadyLeader(last, status)) {
      LOG.info("raft group {}: elected its first leader, and takes new partitions", last);
      return logIfRejected(replica.metadata().raftGroupFounded(last));
    }
    ReplicaMove move = PlacementPlan.next(placement, view.members());
    String reason = waitsFor(view, status);
    if (reason.isEmpty() && move != null && move.adds()) {
      reason = unreachableFounder(move, status);
    }
    if (!reason.equals(lastReason)) {
      lastReason = reason;
      if (!reason.isEmpty()) {
        LOG.info("replica placement is waiting: {}", reason);
      }
    }
    if (!reason.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    if (move != null && move.adds()) {
      LOG.info("raft group {}: adding it on nodes {}", move.group(), move.to());
      return logIfRejected(replica.metadata().addRaftGroup(move.group(), move.to()));
    }
    if (move != null) {
      LOG.info("raft group {}: moving from nodes {} to {}", move.group(), move.from(), move.to());
      return logIfRejected(replica.metadata().setReplicas(move.group(), move.from(), move.to()));
    }
    NodeId removableNode = removableNode(view);
    if (removableNode != null) {
      LOG.info("node {} has been replaced; removing it from the cluster", removableNode);
      return logIfRejected(replica.metadata().removeNode(removableNode));
    }
    LOG.info("raft groups are balanced across the nodes");
    return logIfRejected(replica.metadata().setBalancing(false));
  }

  /** Only a leader that has committed an entry of its term reports voters. */
  private static boolean hasReadyLeader(RaftGroupId id, DescribeClusterResponse status) {
    return status.getRaftGroupsList().stream()
        .anyMatch(group -> group.getRaftGroup() == id.value() && group.getVotersCount() > 0);
  }

  private static String unreachableFounder(ReplicaMove move, DescribeClusterResponse status) {
    return status.getNodesList().stream()
        .filter(node -> !node.getReachable())
        .map(node -> new NodeId(node.getAddress().getNodeId()))
        .filter(move.to()::contains)
        .findFirst()
        .map(node -> "raft group " + move.group() + ": node " + node + " is unreachable")
        .orElse("");
  }

  /** Returns a replaced node that has no data Raft groups left, or null. */
  private static @Nullable NodeId removableNode(ClusterView view) {
    for (Map.Entry<NodeId, NodeDuty> duty : view.members().duties().entrySet()) {
      if (duty.getValue() instanceof NodeDuty.Replaced
          && view.placement().dataRaftGroupsOf(duty.getKey()).isEmpty()) {
        return duty.getKey();
      }
    }
    return null;
  }

  /** Returns why the next move must wait, or an empty string if it can start. */
  static String waitsFor(ClusterView view, DescribeClusterResponse status) {
    for (RaftGroup group : status.getRaftGroupsList()) {
      String name = "raft group " + group.getRaftGroup() + ": ";
      if (!group.hasLeader()) {
        return name + "no leader";
      }
      if (!group.getState().isEmpty() && !lacksOnlyLeavingNodes(view, group)) {
        return name + group.getState();
      }
      if (group.getVotersCount() == 0) {
        return name + "its voters are currently unknown"; // Leadership is changing.
      }
      for (RaftReplica member : group.getReplicasList()) {
        NodeId node = new NodeId(member.getAddress().getNodeId());
        // A departing node may be down, but every other one must be reachable.
        if (!member.hasAppliedIndex() && view.members().duty(node).isActive()) {
          return name + "node " + node + " is unreachable";
        }
      }
    }
    return "";
  }

  /**
   * True if a Raft group is waiting to add or promote nodes that are down and are to leave. Only
   * the moves that take those nodes out of the cluster end that wait.
   */
  private static boolean lacksOnlyLeavingNodes(ClusterView view, RaftGroup group) {
    List<RaftReplica> lacking =
        group.getReplicasList().stream()
            .filter(replica -> isAwaited(group, replica.getAddress().getNodeId()))
            .toList();
    return !lacking.isEmpty()
        && lacking.stream()
            .noneMatch(replica ->
                replica.hasAppliedIndex()
                    || view.members()
                        .duty(new NodeId(replica.getAddress().getNodeId()))
                        .isActive());
  }

  private static boolean isAwaited(RaftGroup group, int node) {
    return !group.getVotersList().contains(node)
        && (group.getWishedList().contains(node)
            || (group.getRaftGroup() == 0 && !group.getListenersList().contains(node)));
  }

  private static CompletableFuture<PlacementOutcome> logIfRejected(
      CompletableFuture<PlacementOutcome> change) {
    return change.thenApply(outcome -> {
      if (!(outcome instanceof PlacementOutcome.Done)) {
        LOG.info("the replica placement change was not applied and will be retried: {}", outcome);
      }
      return outcome;
    });
  }
}
