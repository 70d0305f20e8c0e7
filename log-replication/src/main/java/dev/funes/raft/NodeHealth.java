package dev.funes.raft;

import dev.funes.cluster.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What this node knows about its own impairment and those of its peers. Thread-safe. */
public final class NodeHealth {
  /** An impaired node repeats its report several times a second. */
  private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Calls {@link #compare} on other nodes. */
  @FunctionalInterface
  public interface Peers {
    /** Fails within a bounded time if the peer does not respond, or lacks the call. */
    CompletableFuture<NodeDelays> compare(NodeId peer, boolean isImpaired);
  }

  private final Map<NodeId, Long> reportedNanos = new HashMap<>(); // Guarded by this.
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private volatile Set<NodeId> impairedPeers = Set.of();
  private volatile NodeDelays delays = NodeDelays.NONE;
  private volatile @Nullable Impairment own;
  private volatile Peers peers =
      (_, _) ->
          CompletableFuture.failedFuture(new RaftUnavailableException("this node is starting"));

  public void connect(Peers connected) {
    peers = connected;
  }

  public Peers peers() {
    return peers;
  }

  /** Returns null unless this node is impaired. */
  public @Nullable Impairment own() {
    return own;
  }

  /** A follower applies only what it has fsynced, so readers then get records late. */
  public boolean hasSlowDisk() {
    Impairment now = own;
    return now != null && now.cause() == Impairment.Cause.DISK;
  }

  public boolean cannotServe() {
    Impairment now = own;
    return now != null && now.cannotServe();
  }

  /** The listener runs when {@link #cannotServe} becomes true, and must not block. */
  public void addListener(Runnable listener) {
    listeners.add(listener);
  }

  public void removeListener(Runnable listener) {
    listeners.remove(listener);
  }

  public Set<NodeId> impairedPeers() {
    return impairedPeers;
  }

  /** Records whether a peer is impaired, and returns this node's delays. */
  public synchronized NodeDelays compare(NodeId peer, boolean isImpaired) {
    if (isImpaired) {
      reportedNanos.put(peer, System.nanoTime());
    } else {
      reportedNanos.remove(peer);
    }
    impairedPeers = Set.copyOf(reportedNanos.keySet());
    return delays;
  }

  /** Publishes the result of a check, and expires the reports of peers. */
  public synchronized void update(NodeDelays measured, @Nullable Impairment impairment) {
    delays = measured;
    boolean couldServe = !cannotServe();
    own = impairment;
    if (couldServe && cannotServe()) {
      listeners.forEach(Runnable::run);
    }
    if (reportedNanos.values().removeIf(nanos -> System.nanoTime() - nanos > REPORT_NANOS)) {
      impairedPeers = Set.copyOf(reportedNanos.keySet());
    }
  }
}
