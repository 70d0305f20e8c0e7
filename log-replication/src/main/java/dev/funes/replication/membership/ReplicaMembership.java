package dev.funes.replication.membership;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Scheduler;
import dev.funes.raft.FatalHandler;
import dev.funes.raft.node.RaftNode;
import dev.funes.replication.data.DataGroups;
import dev.funes.replication.data.ReplicaConfig;
import dev.funes.replication.disk.Quarantine;
import dev.funes.replication.disk.ReplicaMarks;
import dev.funes.replication.metadata.MetadataState;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and deletes this node's replicas to match the placement. Runs on its own thread, which
 * may block on the disk but never on other nodes.
 *
 * <p>A replica is created empty, and only after the Raft group has confirmed that this node is not
 * a member: a voter that has lost acknowledged entries must not vote. A node with a corrupt replica
 * is therefore first removed from the voters, and the leader's {@link VoterReconciler} then adds it
 * again. A replica is deleted only after it has stopped and the Raft group has confirmed that this
 * node is not a voter.
 */
public final class ReplicaMembership implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMembership.class);
  private static final long RECONCILE_MILLIS = 500;
  private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final ReplicaConfig config;
  private final RaftNode raft;
  private final MetadataState metadata;
  private final DataGroups dataGroups;
  private final ReplicaMarks marks;
  private final Quarantine quarantine;
  private final FatalHandler fatal;
  private final AddedRaftGroups added;
  private final VoterReconciler voterReconciler;
  private final Scheduler thread;
  private final Set<RaftGroupId> removedByLeader = ConcurrentHashMap.newKeySet();
  private final Map<RaftGroupId, Approval> approvals = new ConcurrentHashMap<>();
  // Replicas whose files stay in use until the node restarts. Membership thread only.
  private final Set<RaftGroupId> notStopped = new HashSet<>();
  private volatile @Nullable ReplicaPeers peers;
  private volatile boolean metadataRuns;

  /** A pending request for the leader's approval to create or delete a replica. */
  private static final class Approval {
    private final String doing;
    private final LeaderSearch search = new LeaderSearch();
    private final long sinceNanos = System.nanoTime();
    private long warnedNanos = sinceNanos;
    private @Nullable CompletableFuture<VoterRemovalOutcome> response;
    private int attempts;
    private boolean stopped;

    Approval(String doing) {
      this.doing = doing;
    }
  }

  public ReplicaMembership(
      ReplicaConfig config,
      RaftNode raft,
      MetadataState metadata,
      DataGroups dataGroups,
      ReplicaMarks marks,
      Quarantine quarantine,
      VoterReconciler voterReconciler,
      FatalHandler fatal,
      boolean metadataRuns,
      AddedRaftGroups added) {
    this.added = added;
    this.config = config;
    this.raft = raft;
    this.metadata = metadata;
    this.dataGroups = dataGroups;
    this.marks = marks;
    this.quarantine = quarantine;
    this.voterReconciler = voterReconciler;
    this.fatal = fatal;
    this.metadataRuns = metadataRuns;
    this.thread = new Scheduler("funes-membership-" + config.self());
  }

  public void start() {
    thread.every("reconcile replicas", RECONCILE_MILLIS, this::reconcile);
    metadata.addListener(_ -> thread.execute("reconcile replicas", this::reconcile));
  }

  /** Sets the connection to other nodes. No approval can be requested before that. */
  public void connect(ReplicaPeers connected) {
    peers = connected;
    thread.execute("reconcile replicas", this::reconcile);
  }

  /** Handles the leader's notice that this node is not a voter. Thread-safe. */
  public void removedByLeader(RaftGroupId id) {
    if (id.isMetadata()) {
      // The whole node depends on this group, so rejoining it requires a restart.
      thread.execute(
          "leave the metadata Raft group",
          () -> {
            try {
              marks.setRejoin(id, "this node is not one of its voters any more");
            } catch (IOException e) {
              LOG.error("metadata raft group: cannot write the rejoin marker", e);
            }
            fatal.fatal(
                "this node is no longer a member of the metadata raft group; it will ask to rejoin when it restarts",
                null);
          });
      return;
    }
    removedByLeader.add(id);
    thread.execute("reconcile replicas", this::reconcile);
  }

  /**
   * Stops a stalled data replica and restarts it from its files. If {@code asNew} is set or the
   * restart fails, it stays stopped and joins like a missing replica: its files stay in place until
   * the Raft group has removed this node from its voters. Thread-safe.
   *
   * @return the failure, if the replica did not stop
   */
  public CompletableFuture<Optional<IOException>> restartStalled(RaftGroupId id, boolean asNew) {
    return CompletableFuture.supplyAsync(
        () -> {
          if (!dataGroups.has(id)) {
            return Optional.empty();
          }
          try {
            dataGroups.stop(id);
          } catch (IOException e) {
            notStopped.add(id);
            return Optional.of(e);
          }
          approvals.remove(id);
          try {
            if (!asNew) {
              dataGroups.start(id, List.of());
            }
          } catch (IOException | RuntimeException e) {
            LOG.error(
                "raft group {}: the local replica failed to restart and will rejoin as a new replica",
                id,
                e);
          }
          return Optional.empty();
        },
        thread.executor("restart a replica"));
  }

  /** Describes the membership change in progress; empty if there is none. Thread-safe. */
  public String doing(RaftGroupId id) {
    Approval approval = approvals.get(id);
    if (approval != null) {
      return approval.doing;
    }
    return voterReconciler.doing(id);
  }

  private void reconcile() {
    if (!metadataRuns) {
      joinGroup(RaftGroupId.METADATA, "rejoining");
    }
    ClusterView view = metadata.view();
    Placement placement = view.placement();
    if (!added.startAll(placement)) {
      return;
    }
    for (RaftGroupId id : placement.dataRaftGroups()) {
      boolean placedHere = placement.replicas(id).contains(config.self());
      if (notStopped.contains(id)) {
        continue;
      }
      if (marks.mustRejoin(id)) {
        joinGroup(id, "rejoining");
      } else if (isLeaving(id)
          || (dataGroups.has(id) && (removedByLeader.contains(id) || !placedHere))) {
        if (view.members().founded()) {
          leaveGroup(id);
        }
      } else if (!dataGroups.has(id) && placedHere && view.members().founded()) {
        joinGroup(id, "joining");
      } else {
        approvals.remove(id);
      }
    }
    voterReconciler.reconcile();
  }

  private boolean isLeaving(RaftGroupId id) {
    Approval approval = approvals.get(id);
    return approval != null && approval.stopped;
  }

  /** Creates an empty replica once the leader confirms that this node is not a member. */
  private void joinGroup(RaftGroupId id, String doing) {
    Approval approval = approvals.computeIfAbsent(id, _ -> new Approval(doing));
    if (!(pollApproval(id, approval, false) instanceof VoterRemovalOutcome.Removed)) {
      return;
    }
    try {
      marks.setJoined(id);
      marks.clearRejoin(id);
      approvals.remove(id);
      if (id.isMetadata()) {
        raft.addRaftGroup(id, metadata, List.of()).join();
        metadataRuns = true;
      } else if (metadata.view().placement().replicas(id).contains(config.self())) {
        quarantine.keep(id);
        dataGroups.start(id, List.of());
      }
      LOG.info("raft group {}: created an empty replica, waiting for the leader to add it", id);
    } catch (IOException | RuntimeException e) {
      LOG.error("raft group {}: failed to create the local replica; will retry", id, e);
    }
  }

  /** Stops and deletes a replica once the leader confirms that this node is not a member. */
  private void leaveGroup(RaftGroupId id) {
    Approval approval = approvals.computeIfAbsent(id, _ -> new Approval("leaving"));
    if (!(pollApproval(id, approval, true) instanceof VoterRemovalOutcome.Removed)) {
      return;
    }
    try {
      if (!approval.stopped) {
        // The node may have become a voter since the response. Once stopped, it cannot become one.
        LOG.info("raft group {}: stopping the local replica because this node is not a voter", id);
        dataGroups.stop(id);
        approval.stopped = true;
        return; // Request approval again before deleting.
      }
      removedByLeader.remove(id);
      approvals.remove(id);
      quarantine.delete(id);
      marks.clearJoined(id);
      LOG.info("raft group {}: deleted the local replica", id);
    } catch (IOException | RuntimeException e) {
      LOG.error("raft group {}: failed to delete the local replica; will retry", id, e);
    }
  }

  /** Returns the response, or null if there is none. Retries a failed or denied request. */
  private @Nullable VoterRemovalOutcome pollApproval(
      RaftGroupId id, Approval approval, boolean checkOnly) {
    CompletableFuture<VoterRemovalOutcome> inFlight = approval.response;
    VoterRemovalOutcome outcome = null;
    if (inFlight != null) {
      if (!inFlight.isDone()) {
        return null;
      }
      outcome = inFlight.isCompletedExceptionally() ? null : inFlight.join();
    }
    approval.response = null;
    if (outcome instanceof VoterRemovalOutcome.Removed) {
      return outcome;
    }
    approval.search.onResponse(outcome);
    if (outcome instanceof VoterRemovalOutcome.NotYet && approval.stopped) {
      restart(id, approval);
      return outcome;
    }
    warnIfSlow(id, approval, outcome);
    approval.response = request(id, approval, checkOnly);
    return outcome;
  }

  /** Restarts a replica that became a voter just before it stopped. Its files are intact. */
  private void restart(RaftGroupId id, Approval approval) {
    try {
      approvals.remove(id);
      removedByLeader.remove(id);
      dataGroups.start(id, List.of());
      LOG.info("raft group {}: restarted the local replica because this node is still a voter", id);
    } catch (IOException | RuntimeException e) {
      approvals.put(id, approval);
      LOG.error("raft group {}: failed to restart the local replica; will retry", id, e);
    }
  }

  private void warnIfSlow(
      RaftGroupId id, Approval approval, @Nullable VoterRemovalOutcome outcome) {
    if (approval.attempts > 0
        && System.nanoTime() - approval.warnedNanos > WARNING_INTERVAL_NANOS) {
      approval.warnedNanos = System.nanoTime();
      LOG.warn(
          "raft group {}: still {} after {} s, waiting for the leader's approval: {}",
          id,
          approval.doing,
          TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - approval.sinceNanos),
          outcome);
    }
  }

  private @Nullable CompletableFuture<VoterRemovalOutcome> request(
      RaftGroupId id, Approval approval, boolean checkOnly) {
    ReplicaPeers connected = peers;
    NodeEndpoint to =
        connected == null
            ? null
            : approval.search.next(metadata.view().placement(), id, config.self());
    if (connected == null || to == null) {
      return null;
    }
    if (approval.attempts++ == 0) {
      LOG.info("raft group {}: {}, requesting the leader's approval", id, approval.doing);
    }
    try {
      return connected.removeVoter(to, id, config.self(), checkOnly);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() {
    thread.shutdown();
    try {
      // A replica that is being created must be complete before the node closes.
      if (!thread.awaitTermination(Duration.ofSeconds(60))) {
        LOG.warn("timed out waiting for a replica to be added or removed");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
