package dev.funes.replication.membership;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.concurrent.Backoff;
import dev.funes.raft.RaftGroupStatus;
import dev.funes.raft.RaftVoters;
import dev.funes.raft.ReplicaBehindException;
import dev.funes.raft.node.RaftNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the voters of the Raft groups that this node leads to match the placement, one voter at a
 * time. It adds missing voters first and then removes surplus ones; it removes this node last,
 * after transferring leadership. {@link MetadataChange} decides for the metadata Raft group, which
 * also has listeners. Each check starts from the current state, so the current leader retries a
 * failed change. Checks run on one thread; the other methods are thread-safe.
 */
public final class VoterReconciler {

  private static final Logger LOG = LoggerFactory.getLogger(VoterReconciler.class);
  private static final Backoff WAIT_MILLIS = new Backoff(500, 10_000);

  private static final long SILENT_MILLIS_MAX = 2_000;

  private final NodeId self;
  private final RaftNode raft;
  private final Supplier<ClusterView> views;
  private final Map<RaftGroupId, ChangeState> states = new ConcurrentHashMap<>();

  /** The current change and the retry state of one Raft group. */
  private static final class ChangeState {
    private volatile String doing = "";
    private String announced = "";
    private int failures;
    // The node that last asked to join. Unlike the others that are missing, it is known to run.
    private volatile @Nullable NodeId joining;
    private long waitUntilNanos = System.nanoTime();
  }

  public VoterReconciler(NodeId self, RaftNode raft, Supplier<ClusterView> views) {
    this.self = self;
    this.raft = raft;
    this.views = views;
  }

  /** Starts the next change in each Raft group that needs one. */
  void reconcile() {
    ClusterView view = views.get();
    if (!view.members().founded()) {
      return; // The placement still comes from the configuration, which may be outdated.
    }
    for (RaftGroupId id : raft.raftGroups()) {
      if (raft.isLeaderReady(id)) {
        reconcile(view, id);
      }
    }
  }

  /** Describes the change in progress; empty if there is none. */
  String doing(RaftGroupId id) {
    ChangeState state = states.get(id);
    return state == null ? "" : state.doing;
  }

  private void reconcile(ClusterView view, RaftGroupId id) {
    List<NodeId> desired = view.placement().replicas(id);
    RaftVoters voters = raft.voters(id);
    ChangeState state = states.computeIfAbsent(id, _ -> new ChangeState());
    synchronized (state) {
      if (!voters.settled() || !state.doing.isEmpty()) {
        return;
      }
      if (System.nanoTime() - state.waitUntilNanos < 0) {
        return;
      }
      if (id.isMetadata()) {
        stepMetadata(view, state, voters);
      } else if (!voters.are(desired)) {
        step(view, id, state, voters, desired);
      }
    }
  }

  private void stepMetadata(ClusterView view, ChangeState state, RaftVoters voters) {
    RaftGroupId id = RaftGroupId.METADATA;
    RaftGroupStatus status = raft.status(id);
    List<NodeId> desired = MetadataVoters.of(view);
    List<MetadataChange> options =
        MetadataChange.options(
            self,
            voters,
            view.placement().replicas(id),
            desired,
            node -> status.isCaughtUp(node, SILENT_MILLIS_MAX));
    if (options.isEmpty()) {
      return;
    }
    MetadataChange change =
        options.stream()
            .filter(each -> each.node().equals(state.joining))
            .findFirst()
            .orElse(options.get(state.failures % options.size()));
    state.joining = null;
    var _ = begin(id, state, change.describe(voters), () -> execute(change, view.placement()));
  }

  private CompletableFuture<Void> execute(MetadataChange change, Placement placement) {
    RaftGroupId id = RaftGroupId.METADATA;
    NodeId node = change.node();
    return switch (change.kind()) {
      case VOTE -> raft.addVoter(id, Objects.requireNonNull(placement.node(node)));
      case LISTEN -> raft.addListener(id, Objects.requireNonNull(placement.node(node)));
      case REMOVE -> raft.removeVoter(id, node);
      case LEAD -> raft.transferLeadership(id, node);
    };
  }

  private void step(
      ClusterView view,
      RaftGroupId id,
      ChangeState state,
      RaftVoters voters,
      List<NodeId> desired) {
    List<NodeId> missing = desired.stream().filter(node -> !voters.contains(node)).toList();
    if (!missing.isEmpty()) {
      // Rotate after a failure, because that node may be down while another is up.
      NodeId next = missing.get(state.failures % missing.size());
      NodeEndpoint endpoint = view.placement().node(next);
      if (endpoint != null) {
        var _ = begin(id, state, "adding node " + next, () -> raft.addVoter(id, endpoint));
      }
      return;
    }
    List<NodeId> surplus = voters.nodes().stream().filter(node -> !desired.contains(node)).toList();
    for (NodeId node : surplus) {
      if (!node.equals(self)) {
        var _ = begin(id, state, "removing node " + node, () -> remove(id, node, desired));
        return;
      }
    }
    NodeId successor = successor(id, desired);
    if (successor != null) {
      var _ =
          begin(
              id,
              state,
              "transferring leadership to node " + successor + " before this node leaves",
              () -> raft.transferLeadership(id, successor));
    }
  }

  /** Removes a voter once the others have a short apply backlog, as a new one may have to lead. */
  private CompletableFuture<Void> remove(RaftGroupId id, NodeId node, List<NodeId> desired) {
    return CompletableFuture.allOf(
            desired.stream()
                .filter(stays ->
                    !stays.equals(self) && raft.status(id).keepsUp(stays, SILENT_MILLIS_MAX))
                .map(stays -> raft.requireShortBacklog(id, stays))
                .toArray(CompletableFuture[]::new))
        .thenCompose(_ -> raft.removeVoter(id, node));
  }

  private @Nullable NodeId successor(RaftGroupId id, List<NodeId> desired) {
    RaftGroupStatus status = raft.status(id);
    for (NodeId node : desired) {
      if (status.keepsUp(node, SILENT_MILLIS_MAX)) {
        return node;
      }
    }
    return null;
  }

  private CompletableFuture<Void> begin(
      RaftGroupId id, ChangeState state, String what, Supplier<CompletableFuture<Void>> change) {
    state.doing = what;
    if (!what.equals(state.announced)) {
      state.announced = what;
      LOG.info("raft group {}: {}, voters are {}", id, what, raft.voters(id).nodes());
    }
    CompletableFuture<Void> done;
    try {
      done = change.get();
    } catch (RuntimeException e) {
      done = CompletableFuture.failedFuture(e);
    }
    return done.whenComplete((_, failure) -> end(id, state, what, failure));
  }

  private void end(RaftGroupId id, ChangeState state, String what, @Nullable Throwable failure) {
    synchronized (state) {
      state.doing = "";
      if (failure == null) {
        state.failures = 0;
        state.announced = "";
        LOG.info("raft group {}: finished {}, voters are {}", id, what, raft.voters(id).nodes());
        return;
      }
      if (failure.getCause() instanceof ReplicaBehindException) {
        state.waitUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS.min());
        LOG.debug("raft group {}: {} is postponed", id, what, failure);
        return;
      }
      state.failures++;
      long millis = WAIT_MILLIS.afterFailures(state.failures);
      state.waitUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
      if (Integer.bitCount(state.failures) == 1) { // Log failures 1, 2, 4, 8 and so on.
        LOG.info("raft group {}: {} failed; will retry", id, what, failure);
      }
    }
  }

  /** See {@link dev.funes.replication.node.ReplicaVoters#removeVoter}. */
  public CompletableFuture<VoterRemovalOutcome> removeVoter(
      RaftGroupId id, NodeId lost, boolean checkOnly) {
    if (!raft.isLeaderReady(id)) {
      return CompletableFuture.completedFuture(new VoterRemovalOutcome.NotLeader(raft.leader(id)));
    }
    // A leader that has been replaced would not know of the newest voters.
    return raft.readBarrier(id)
        .thenCompose(_ -> removeAsLeader(id, lost, checkOnly))
        .exceptionally(
            failure -> new VoterRemovalOutcome.NotYet(String.valueOf(failure.getMessage())));
  }

  private CompletableFuture<VoterRemovalOutcome> removeAsLeader(
      RaftGroupId id, NodeId lost, boolean checkOnly) {
    RaftVoters voters = raft.voters(id);
    ChangeState state = states.computeIfAbsent(id, _ -> new ChangeState());
    if (voters.settled() && !voters.hasReplica(lost)) {
      state.joining = lost;
      return CompletableFuture.completedFuture(new VoterRemovalOutcome.Removed());
    }
    if (checkOnly
        || lost.equals(self)
        || (voters.nodes().size() < 2 && !voters.listeners().contains(lost))) {
      return notYet("node " + lost + " is one of the voters " + voters.nodes());
    }
    synchronized (state) {
      if (!voters.settled() || !state.doing.isEmpty()) {
        return notYet("a voter change is in progress: " + state.doing);
      }
      return begin(
              id,
              state,
              "removing node " + lost + ", which has lost its replica",
              () -> raft.removeVoter(id, lost))
          .thenApply(_ -> new VoterRemovalOutcome.Removed());
    }
  }

  private static CompletableFuture<VoterRemovalOutcome> notYet(String why) {
    return CompletableFuture.completedFuture(new VoterRemovalOutcome.NotYet(why));
  }
}
