package dev.funes.replication.data;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Scheduler;
import dev.funes.log.LogSettings;
import dev.funes.raft.node.RaftNode;
import dev.funes.replication.command.Outcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, updates and drops the partitions of a data Raft group to match the topics, while this
 * node leads it. Runs on the maintenance thread: when the topics change, when the node becomes
 * leader, and shortly after a proposal or a change to a local partition.
 */
final class PartitionReconciler {

  private static final Logger LOG = LoggerFactory.getLogger(PartitionReconciler.class);
  private static final long RETRY_MILLIS = 300;

  /** The settings are null for a drop. */
  private record Proposal(int leadership, @Nullable LogSettings settings) {}

  private final DataGroup group;
  private final RaftNode raft;
  private final Supplier<ClusterView> views;
  private final Scheduler maintenance;
  private final AtomicBoolean queued = new AtomicBoolean();
  private final AtomicBoolean retrying = new AtomicBoolean();
  private final Map<PartitionId, Proposal> inFlight = new ConcurrentHashMap<>();
  private boolean syncing; // Maintenance thread only.

  PartitionReconciler(
      DataGroup group, RaftNode raft, Supplier<ClusterView> views, Scheduler maintenance) {
    this.group = group;
    this.raft = raft;
    this.views = views;
    this.maintenance = maintenance;
  }

  void leadershipChanged() {
    if (group.leads()) {
      if (group.lacksObjectStore()) {
        LOG.warn(
            "raft group {} has tiered partitions, but the configuration of this node has no object-store; while the node leads, nothing is uploaded and Kafka clients and queues cannot read old records",
            group.id());
      }
      reconcile();
    } else {
      group.rejectQueued();
    }
  }

  /** Schedules a reconciliation. Consecutive changes are coalesced. Thread-safe. */
  void topicsChanged() {
    if (group.leads() && queued.compareAndSet(false, true)) {
      maintenance.execute(
          "reconcile partitions",
          () -> {
            queued.set(false);
            reconcile();
          });
    }
  }

  /** Call it after a local partition or the state of its move has changed. Thread-safe. */
  void partitionChanged(PartitionId id) {
    if (group.leads()) {
      group.outdated().recheck(id);
      retry();
    } else {
      group.outdated().recheckAll();
    }
  }

  private void reconcile() {
    if (!group.leads()) {
      return;
    }
    if (!group.isViewSynced()) {
      syncView();
      return;
    }
    group.outdated().find().forEach(this::propose);
  }

  private void propose(PartitionId id) {
    ClusterView view = views.get();
    Topic topic = view.topic(id.topicId());
    Proposal proposal =
        new Proposal(group.leadership(), topic == null ? null : group.settingsOf(topic));
    if (proposal.equals(inFlight.get(id))) {
      return;
    }
    CompletableFuture<Outcome> outcome =
        DataGroup.isDeleted(view, id.topicId()) ? group.drop(id) : group.put(id);
    if (outcome != null) {
      inFlight.put(id, proposal);
      var _ =
          outcome.whenComplete((_, _) -> {
            inFlight.remove(id, proposal);
            // Also after a success, because the topic may have changed back meanwhile.
            partitionChanged(id);
          });
    }
  }

  private void syncView() {
    if (syncing) {
      return;
    }
    syncing = true;
    int leadership = group.leadership();
    var _ =
        raft.readBarrier(RaftGroupId.METADATA)
            .whenComplete((_, failure) ->
                maintenance.execute(
                    "reconcile partitions",
                    () -> {
                      syncing = false;
                      if (failure == null) {
                        group.markViewSynced(leadership);
                        reconcile();
                      } else {
                        retry();
                      }
                    }));
  }

  private void retry() {
    if (retrying.getAndSet(true)) {
      return;
    }
    maintenance.after(
        "reconcile partitions",
        RETRY_MILLIS,
        () -> {
          retrying.set(false);
          reconcile();
        });
  }
}
