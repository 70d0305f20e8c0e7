package dev.funes.replication.membership;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.MetadataVoters;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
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
  private static final long WAIT_MILLIS_MIN = 500;
  private static final long WAIT_MILLIS_MAX = 10_000;

  private static final long SILENT_MILLIS_MAX = 2_000;

  private final NodeId self;
  private final RaftNode raft;
  private final Supplier<ClusterView> views;
  private final Map<RaftGroupId, Steps> steps = new ConcurrentHashMap<>();

  /** The current change and the retry state of one Raft group. */
  private static final class Steps {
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
  void look() {
    ClusterView view = views.get();
    if (!view.members().founded()) {
      return; // The placement still comes from the configuration, which may be outdated.
    }
    for (RaftGroupId id : raft.raftGroups()) {
      if (raft.isLeaderReady(id)) {
        look(view, id);
      }
    }
  }

  /** Describes the change in progress; empty if there is none. */
  String doing(RaftGroupId id) {
    Steps known = steps.get(id);
    return known == null ? "" : known.doing;
  }

  private void look(ClusterView view, RaftGroupId id) {
    List<NodeId> wished = view.placement().replicas(id);
    RaftVoters voters = raft.voters(id);
    Steps known = steps.computeIfAbsent(id, _ -> new Steps());
    synchronized (known) {
      if (!voters.settled() || !known.doing.isEmpty()) {
        return;
      }
      if (System.nanoTime() - known.waitUntilNanos < 0) {
        return;
      }
      if (id.isMetadata()) {
        stepMetadata(view, known, voters);
      } else if (!voters.are(wished)) {
        step(view, id, known, voters, wished);
      }
    }
  }

  private void stepMetadata(ClusterView view, Steps known, RaftVoters voters) {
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
            .filter(each -> each.node().equals(known.joining))
            .findFirst()
            .orElse(options.get(known.failures % options.size()));
    known.joining = null;
    var _ = begin(id, known, change.describe(voters), () -> make(change, view.placement()));
  }

  private CompletableFuture<Void> make(MetadataChange change, Placement placement) {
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
      ClusterView view, RaftGroupId id, Steps known, RaftVoters voters, List<NodeId> wished) {
    List<NodeId> missing = wished.stream().filter(node -> !voters.contains(node)).toList();
    if (!missing.isEmpty()) {
      // Rotate after a failure, because that node may be down while another is up.
      NodeId next = missing.get(known.failures % missing.size());
      NodeEndpoint endpoint = view.placement().node(next);
      if (endpoint != null) {
        var _ = begin(id, known, "adding node " + next, () -> raft.addVoter(id, endpoint));
      }
      return;
    }
    List<NodeId> tooMany = voters.nodes().stream().filter(node -> !wished.contains(node)).toList();
    for (NodeId node : tooMany) {
      if (!node.equals(self)) {
        var _ = begin(id, known, "removing node " + node, () -> remove(id, node, wished));
        return;
      }
    }
    NodeId heir = heir(id, wished);
    if (heir != null) {
      var _ =
          begin(
              id,
              known,
              "transferring leadership to node " + heir + " before this node leaves",
              () -> raft.transferLeadership(id, heir));
    }
  }

  /** Removes a voter once the others have a short apply backlog, as a new one may have to lead. */
  private CompletableFuture<Void> remove(RaftGroupId id, NodeId node, List<NodeId> wished) {
    return CompletableFuture.allOf(
            wished.stream()
                .filter(
                    stays ->
                        !stays.equals(self) && raft.status(id).keepsUp(stays, SILENT_MILLIS_MAX))
                .map(stays -> raft.demandShortBacklog(id, stays))
                .toArray(CompletableFuture[]::new))
        .thenCompose(_ -> raft.removeVoter(id, node));
  }

  private @Nullable NodeId heir(RaftGroupId id, List<NodeId> wished) {
    RaftGroupStatus status = raft.status(id);
    for (NodeId node : wished) {
      if (status.keepsUp(node, SILENT_MILLIS_MAX)) {
        return node;
      }
    }
    return null;
  }

  private CompletableFuture<Void> begin(
      RaftGroupId id, Steps known, String what, Supplier<CompletableFuture<Void>> change) {
    known.doing = what;
    if (!what.equals(known.announced)) {
      known.announced = what;
      LOG.info("raft group {}: {}, voters are {}", id, what, raft.voters(id).nodes());
    }
    CompletableFuture<Void> done;
    try {
      done = change.get();
    } catch (RuntimeException e) {
      done = CompletableFuture.failedFuture(e);
    }
    return done.whenComplete((_, failure) -> end(id, known, what, failure));
  }

  private void end(RaftGroupId id, Steps known, String what, @Nullable Throwable failure) {
    synchronized (known) {
      known.doing = "";
      if (failure == null) {
        known.failures = 0;
        known.announced = "";
        LOG.info("raft group {}: finished {}, voters are {}", id, what, raft.voters(id).nodes());
        return;
      }
      if (failure.getCause() instanceof ReplicaBehindException) {
        known.waitUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MIN);
        LOG.debug("raft group {}: {} is postponed", id, what, failure);
        return;
      }
      known.failures++;
      long millis = Math.min(WAIT_MILLIS_MIN << Math.min(known.failures - 1, 10), WAIT_MILLIS_MAX);
      known.waitUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
      if (Integer.bitCount(known.failures) == 1) { // Log failures 1, 2, 4, 8 and so on.
        LOG.info("raft group {}: {} failed; will retry", id, what, failure);
      }
    }
  }

  /** See {@link dev.funes.replication.node.ReplicaVoters#forget}. */
  public CompletableFuture<VoterRemovalOutcome> forget(
      RaftGroupId id, NodeId lost, boolean onlyAsk) {
    if (!raft.isLeaderReady(id)) {
      return CompletableFuture.completedFuture(new VoterRemovalOutcome.NotLeader(raft.leader(id)));
    }
    // A leader that has been replaced would not know of the newest voters.
    return raft.readBarrier(id)
        .thenCompose(_ -> forgetAsLeader(id, lost, onlyAsk))
        .exceptionally(
            failure -> new VoterRemovalOutcome.NotYet(String.valueOf(failure.getMessage())));
  }

  private CompletableFuture<VoterRemovalOutcome> forgetAsLeader(
      RaftGroupId id, NodeId lost, boolean onlyAsk) {
    RaftVoters voters = raft.voters(id);
    Steps known = steps.computeIfAbsent(id, _ -> new Steps());
    if (voters.settled() && !voters.hasReplica(lost)) {
      known.joining = lost;
      return CompletableFuture.completedFuture(new VoterRemovalOutcome.Removed());
    }
    if (onlyAsk
        || lost.equals(self)
        || (voters.nodes().size() < 2 && !voters.listeners().contains(lost))) {
      return notYet("node " + lost + " is one of the voters " + voters.nodes());
    }
    synchronized (known) {
      if (!voters.settled() || !known.doing.isEmpty()) {
        return notYet("a voter change is in progress: " + known.doing);
      }
      return begin(
              id,
              known,
              "removing node " + lost + ", which has lost its replica",
              () -> raft.removeVoter(id, lost))
          .thenApply(_ -> new VoterRemovalOutcome.Removed());
    }
  }

  private static CompletableFuture<VoterRemovalOutcome> notYet(String why) {
    return CompletableFuture.completedFuture(new VoterRemovalOutcome.NotYet(why));
  }
}
