package dev.funes.replication.data;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Scheduler;
import dev.funes.log.PartitionLog;
import dev.funes.raft.node.RaftNode;
import dev.funes.replication.command.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, updates and drops the partitions of a data Raft group to match the topics, while this
 * node leads it. Runs on the maintenance thread: when the topics change, when the node becomes
 * leader, and shortly after a failed proposal.
 */
final class PartitionReconciler {

  private static final Logger LOG = LoggerFactory.getLogger(PartitionReconciler.class);
  private static final long RETRY_MILLIS = 300;

  private final DataGroup group;
  private final RaftNode raft;
  private final Supplier<ClusterView> views;
  private final Scheduler maintenance;
  private final AtomicBoolean queued = new AtomicBoolean();
  private boolean retrying; // Maintenance thread only.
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

  private void reconcile() {
    if (!group.leads()) {
      return;
    }
    if (!group.isViewSynced()) {
      syncView();
      return;
    }
    ClusterView view = views.get();
    List<CompletableFuture<Outcome>> proposed = new ArrayList<>();
    view.partitionsOf(group.id())
        .filter(id -> !isUpToDate(view, id))
        .forEach(id -> addUnlessNull(proposed, group.put(id)));
    proposed.addAll(group.dropDeleted());
    if (!proposed.isEmpty()) {
      LOG.debug("raft group {}: created or deleted {} partitions", group.id(), proposed.size());
    }
    for (CompletableFuture<Outcome> each : proposed) {
      var _ = each.thenAccept(this::retryUnlessApplied);
    }
  }

  private boolean isUpToDate(ClusterView view, PartitionId id) {
    PartitionLog log = group.log(id);
    Topic topic = view.topic(id.topicId());
    return log != null && topic != null && log.settings().equals(group.settingsOf(topic));
  }

  private void syncView() {
    if (syncing) {
      return;
    }
    syncing = true;
    int leadership = group.leadership();
    var _ =
        raft.readBarrier(RaftGroupId.METADATA)
            .whenComplete(
                (_, failure) ->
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

  private void retryUnlessApplied(Outcome outcome) {
    if (!(outcome instanceof Outcome.Applied)) {
      maintenance.execute("reconcile partitions", this::retry);
    }
  }

  private void retry() {
    if (retrying) {
      return;
    }
    retrying = true;
    maintenance.after(
        "reconcile partitions",
        RETRY_MILLIS,
        () -> {
          retrying = false;
          reconcile();
        });
  }

  private static void addUnlessNull(
      List<CompletableFuture<Outcome>> proposed, @Nullable CompletableFuture<Outcome> outcome) {
    if (outcome != null) {
      proposed.add(outcome);
    }
  }
}
