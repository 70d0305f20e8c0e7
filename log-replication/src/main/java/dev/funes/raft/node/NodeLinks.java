package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.UnreachableNodes;
import dev.funes.raft.NodeHealth;
import dev.funes.raft.RaftUnavailableException;
import dev.funes.raft.RemoteLinks;
import dev.funes.raft.paths.PathEcho;
import dev.funes.raft.paths.PathMonitor;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The health of this node and of its network paths to the others. Thread-safe. */
public final class NodeLinks {
  private final Supplier<Placement> placements;
  private final UnreachableNodes unreachable = new UnreachableNodes();
  private final NodeHealth health = new NodeHealth();
  private final PendingBarriers barriers = new PendingBarriers(System::nanoTime);
  private final PathMonitor paths;
  private final PathEcho echo;
  private volatile @Nullable RemoteLinks remote;
  private volatile BooleanSupplier portsOpen = () -> false;
  private volatile int entriesPort;

  NodeLinks(NodeId self, Supplier<Placement> placements) {
    this.placements = placements;
    this.paths = PathMonitor.of(self, placements, new Own(), remote(), unreachable);
    this.echo = new PathEcho(placements.get().clusterId(), self, paths::greeted);
  }

  private final class Own implements PathMonitor.Own {
    @Override
    public boolean portsOpen() {
      return portsOpen.getAsBoolean();
    }

    @Override
    public boolean serves() {
      return portsOpen() && !health.cannotServe();
    }

    @Override
    public int entriesPort() {
      return entriesPort;
    }
  }

  public UnreachableNodes unreachable() {
    return unreachable;
  }

  public NodeHealth health() {
    return health;
  }

  public PathMonitor paths() {
    return paths;
  }

  /** Responds to the probes on each of this node's ports. */
  public PathEcho echo() {
    return echo;
  }

  PendingBarriers barriers() {
    return barriers;
  }

  void listensForEntriesOn(int port) {
    entriesPort = port;
  }

  /** Sets how to tell whether the node has opened its {@code port}, and is not shutting down. */
  public void usePortState(BooleanSupplier isOpen) {
    portsOpen = isOpen;
  }

  /** Sets how to ask other nodes. Until then, they count as not responding. */
  public void connect(RemoteLinks others) {
    remote = others;
  }

  /** Responds to {@link RemoteLinks#reaches}. */
  public CompletableFuture<RemoteLinks.Reach> reaches(Set<NodeId> targets) {
    return targets.stream()
        .map(node -> handshake(node).thenApply(TcpHandshake.COMPLETED::equals))
        .reduce(
            CompletableFuture.completedFuture(true),
            (first, second) -> first.thenCombine(second, Boolean::logicalAnd))
        .thenApply(all -> new RemoteLinks.Reach(all, entriesPort));
  }

  RemoteLinks remote() {
    return (from, targets) -> {
      RemoteLinks others = remote;
      return others == null
          ? CompletableFuture.failedFuture(new RaftUnavailableException("this node is starting"))
          : others.reaches(from, targets);
    };
  }

  LinkProbe probe() {
    return node -> handshake(node).thenApply(TcpHandshake.NO_RESPONSE::equals);
  }

  private CompletableFuture<TcpHandshake> handshake(NodeId node) {
    return TcpHandshake.with(placements.get().node(node), LinkProbe.ROUND_TRIP_MILLIS_MAX);
  }
}
