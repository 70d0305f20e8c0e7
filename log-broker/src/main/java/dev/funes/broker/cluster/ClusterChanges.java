package dev.funes.broker.cluster;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.RequestContext;
import dev.funes.broker.routing.LeaderRouter;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeDuty;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.PlacementPlan;
import dev.funes.cluster.PlacementPlan.ReplicaMove;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.metadata.MetadataGroup;
import dev.funes.replication.metadata.PlacementOutcome;
import dev.funes.replication.node.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Changes the cluster's nodes and placement through the metadata leader. Thread-safe. */
final class ClusterChanges {
  private final Replica replica;
  private final MetadataGroup metadata;
  private final ReadBarriers barriers;
  private final LeaderRouter router;

  ClusterChanges(Routing routing) {
    this.replica = routing.replica();
    this.metadata = replica.metadata();
    this.barriers = routing.barriers();
    this.router = routing.router();
  }

  /**
   * Makes a change on the leader of the metadata Raft group.
   *
   * @param here makes the change if this node is the leader
   * @param forward the request for the leader otherwise
   */
  <T extends Message> CompletableFuture<T> onLeader(
      RequestContext context,
      Supplier<CompletableFuture<T>> here,
      Message forward,
      Class<T> responseType) {
    return router.routeToMetadataLeader(
        context.forwarded(),
        here,
        leader ->
            context
                .peers()
                .write(leader, forward, responseType)
                // The client must be able to read its change from this node.
                .thenCompose(response -> barriers.viewOrStale().thenApply(_ -> response)));
  }

  CompletableFuture<Void> add(NodeEndpoint node) {
    return done(metadata.addNode(node));
  }

  CompletableFuture<Void> remove(NodeId node) {
    return done(metadata.removeNode(node));
  }

  CompletableFuture<Void> register(NodeEndpoint node, String dataId) {
    return done(metadata.registerNode(node, dataId));
  }

  /** Sets a node's duty, unless this is a dry run, and returns the resulting moves. */
  CompletableFuture<List<ReplicaMove>> duty(NodeId node, NodeDuty duty, boolean dryRun) {
    return barriers
        .view()
        .thenCompose(view -> {
          String problem = view.dutyProblem(node, duty);
          if (problem != null) {
            throw new BrokerException(BrokerErrors.invalid("node_id", problem));
          }
          List<ReplicaMove> moves =
              PlacementPlan.of(view.placement(), view.members().withDuty(node, duty));
          return dryRun
              ? CompletableFuture.completedFuture(moves)
              : done(metadata.setDuty(node, duty)).thenApply(_ -> moves);
        });
  }

  /** Adds the successor and marks the old node as replaced. */
  CompletableFuture<List<ReplicaMove>> replace(NodeId old, NodeEndpoint successor, boolean dryRun) {
    NodeDuty duty = new NodeDuty.Replaced(successor.id());
    return barriers
        .view()
        .thenCompose(view -> {
          if (view.placement().node(old) == null) {
            throw new BrokerException(
                BrokerErrors.invalid("node_id", "node " + old + " is not in the cluster"));
          }
          if (dryRun) {
            return CompletableFuture.completedFuture(withSuccessor(view, old, successor));
          }
          return add(successor).thenCompose(_ -> duty(old, duty, false));
        });
  }

  private static List<ReplicaMove> withSuccessor(
      ClusterView view, NodeId old, NodeEndpoint successor) {
    try {
      Placement placement = view.placement().with(successor);
      ClusterMembers members = view.members().withDuty(old, new NodeDuty.Replaced(successor.id()));
      return PlacementPlan.of(placement, members);
    } catch (IllegalArgumentException e) {
      throw new BrokerException(BrokerErrors.invalid("successor", String.valueOf(e.getMessage())));
    }
  }

  /** Makes a replica the preferred leader. Leadership is transferred later. */
  CompletableFuture<Void> prefer(RaftGroupId group, NodeId node) {
    return barriers.view().thenCompose(view -> prefer(view.placement(), group, node));
  }

  private CompletableFuture<Void> prefer(Placement placement, RaftGroupId group, NodeId node) {
    if (group.isMetadata() || group.value() > placement.dataRaftGroupCount()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "raft_group",
              "raft_group must be 1 to %d, was %s"
                  .formatted(placement.dataRaftGroupCount(), group)));
    }
    List<NodeId> replicas = placement.replicas(group);
    if (!replicas.contains(node)) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "node_id",
              "node %s has no replica of raft group %s; its replicas are on nodes %s"
                  .formatted(node, group, replicas)));
    }
    List<NodeId> next = new ArrayList<>(replicas);
    next.remove(node);
    next.addFirst(node);
    return done(metadata.setReplicas(group, replicas, next));
  }

  /** Throws {@link BrokerException} unless the change was made. */
  CompletableFuture<Void> done(CompletableFuture<PlacementOutcome> change) {
    return change.thenAccept(outcome -> OutcomeMapping.requireDone(replica.placement(), outcome));
  }
}
