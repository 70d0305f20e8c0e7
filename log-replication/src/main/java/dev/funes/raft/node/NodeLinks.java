package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.UnreachableNodes;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.RaftUnavailableException;
import dev.funes.raft.RemoteLinks;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state of the network paths between nodes, as far as this node can test it. Thread-safe. */
public final class NodeLinks {
  private final Supplier<Placement> placements;
  private final UnreachableNodes unreachable = new UnreachableNodes();
  private final NodeHealth health = new NodeHealth();
  private volatile @Nullable RemoteLinks remote;

  NodeLinks(Supplier<Placement> placements) {
    this.placements = placements;
  }

  public UnreachableNodes unreachable() {
    return unreachable;
  }

  public NodeHealth health() {
    return health;
  }

  /** Sets how to ask other nodes. Until then, they count as not responding. */
  public void connect(RemoteLinks others) {
    remote = others;
  }

  /** Returns whether this node can connect promptly to all of the targets. */
  public CompletableFuture<Boolean> reaches(Set<NodeId> targets) {
    return targets.stream()
        .map(node -> handshake(node, LinkProbe.ROUND_TRIP_MILLIS_MAX))
        .map(handshake -> handshake.thenApply(TcpHandshake.COMPLETED::equals))
        .reduce(
            CompletableFuture.completedFuture(true),
            (first, second) -> first.thenCombine(second, Boolean::logicalAnd));
  }

  /**
   * Makes a call that depends on another node, and fails it once that node is unreachable.
   *
   * @param node null if the call depends on no known node
   */
  <T> CompletableFuture<T> whileReachable(
      @Nullable NodeId node, Supplier<CompletableFuture<T>> call) {
    if (node != null && unreachable.contains(node)) {
      return CompletableFuture.failedFuture(failure(node));
    }
    CompletableFuture<T> result = call.get();
    Runnable stopListening =
        unreachable.listen(
            lost -> {
              if (lost.equals(node)) {
                result.completeExceptionally(failure(lost));
              }
            });
    var _ = result.whenComplete((_, _) -> stopListening.run());
    if (node != null && unreachable.contains(node)) {
      result.completeExceptionally(failure(node)); // It was listed before the listener was added.
    }
    return result;
  }

  private static RaftUnavailableException failure(NodeId node) {
    return new RaftUnavailableException("node " + node + " is unreachable");
  }

  RemoteLinks remote() {
    return (from, targets) -> {
      RemoteLinks others = remote;
      return others == null
          ? CompletableFuture.failedFuture(new RaftUnavailableException("this node is starting"))
          : others.reaches(from, targets);
    };
  }

  /** Returns a probe for which a path is slow if a handshake takes longer than this. */
  LinkProbe probe(int millisMax) {
    return node -> handshake(node, millisMax).thenApply(TcpHandshake.NO_RESPONSE::equals);
  }

  private CompletableFuture<TcpHandshake> handshake(NodeId node, int millisMax) {
    return TcpHandshake.with(placements.get().node(node), millisMax);
  }
}
