package dev.funes.broker.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.cluster.ClusterMembers;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Placement;
import dev.funes.cluster.PlacementPlan;
import dev.funes.cluster.PlacementPlan.ReplicaMove;
import dev.funes.cluster.RaftGroupGrowth;
import dev.funes.replication.metadata.MetadataGroup;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Starts and stops balancing and the addition of Raft groups, on the metadata leader. The {@link
 * PlacementDriver} makes the moves. Thread-safe.
 */
final class ClusterBalancing {
  /** Each replica costs memory, threads and files, and a mistyped total cannot be taken back. */
  private static final int REPLICAS_PER_NODE_MAX = 32;

  private final MetadataGroup metadata;
  private final ReadBarriers barriers;
  private final ClusterChanges changes;

  ClusterBalancing(MetadataGroup metadata, ReadBarriers barriers, ClusterChanges changes) {
    this.metadata = metadata;
    this.barriers = barriers;
    this.changes = changes;
  }

  CompletableFuture<List<ReplicaMove>> balance(boolean starts, boolean dryRun) {
    return barriers.view().thenCompose(view -> starts ? start(view, dryRun) : stop(view, dryRun));
  }

  CompletableFuture<List<ReplicaMove>> addRaftGroups(int total, boolean dryRun) {
    return barriers
        .view()
        .thenCompose(view -> {
          validate(view, total);
          return grow(view, total, false, dryRun);
        });
  }

  private CompletableFuture<List<ReplicaMove>> start(ClusterView view, boolean dryRun) {
    Placement placement = view.placement();
    int active = activeNodes(view);
    if (active > placement.dataRaftGroupCount()) {
      return grow(view, Math.max(active, placement.growth().target()), true, dryRun);
    }
    List<ReplicaMove> moves = PlacementPlan.of(placement, view.members().withBalancing(true));
    return dryRun
        ? completedFuture(moves)
        : changes.done(metadata.setBalancing(true)).thenApply(_ -> moves);
  }

  private CompletableFuture<List<ReplicaMove>> stop(ClusterView view, boolean dryRun) {
    Placement placement = view.placement();
    List<ReplicaMove> moves =
        PlacementPlan.of(
            RaftGroupGrowth.withTarget(placement, 0), view.members().withBalancing(false));
    if (dryRun) {
      return completedFuture(moves);
    }
    boolean grows = placement.growth().target() > placement.dataRaftGroupCount();
    return changes
        .done(metadata.setBalancing(false))
        .thenCompose(_ ->
            grows ? changes.done(metadata.setRaftGroupTarget(0, false)) : completedFuture(null))
        .thenApply(_ -> moves);
  }

  private CompletableFuture<List<ReplicaMove>> grow(
      ClusterView view, int total, boolean balances, boolean dryRun) {
    ClusterMembers members = balances ? view.members().withBalancing(true) : view.members();
    List<ReplicaMove> moves =
        PlacementPlan.of(RaftGroupGrowth.withTarget(view.placement(), total), members);
    return dryRun
        ? completedFuture(moves)
        : changes.done(metadata.setRaftGroupTarget(total, balances)).thenApply(_ -> moves);
  }

  private static void validate(ClusterView view, int total) {
    int count = view.placement().dataRaftGroupCount();
    if (total < count) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "total",
              "total must be at least %d, was %d; data raft groups cannot be removed"
                  .formatted(count, total)));
    }
    int fitting = REPLICAS_PER_NODE_MAX * activeNodes(view) / view.placement().replicationFactor();
    int limit = Math.clamp(fitting, count, RaftGroupGrowth.RAFT_GROUPS_MAX);
    if (total > limit) {
      String message =
          "total must be at most %d, was %d; the limits are %d replicas for each active node and %d data raft groups"
              .formatted(limit, total, REPLICAS_PER_NODE_MAX, RaftGroupGrowth.RAFT_GROUPS_MAX);
      throw new BrokerException(BrokerErrors.invalid("total", message).withLimit(limit));
    }
  }

  private static int activeNodes(ClusterView view) {
    return (int)
        view.placement().nodes().stream()
            .filter(node -> view.members().duty(node.id()).isActive())
            .count();
  }
}
