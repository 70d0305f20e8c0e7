package dev.funes.broker.routing;

import com.google.protobuf.Message;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Waits until the other nodes have applied a metadata change. Every wait is bounded and never
 * fails, so a node that is down does not block changes. Thread-safe.
 */
public final class MetadataPropagation implements AutoCloseable {
  private static final int WAIT_MILLIS_MAX = 2_000;

  /** A call that fails sooner, such as on a refused connection, is cheap to repeat. */
  private static final int SLOW_MILLIS = 250;

  private static final int PROBE_PAUSE_MILLIS = 200;

  /** A call with a timeout, to which a node responds once it has applied the change. */
  public interface Barrier {
    CompletableFuture<?> sendTo(NodeId node);
  }

  private final LocalRaftState local;
  private final Set<NodeId> unresponsive = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  MetadataPropagation(LocalRaftState local) {
    this.local = local;
  }

  /** Returns a barrier that sends the request and waits at most two seconds. */
  public static Barrier barrier(
      PeerClient peers, Message request, Class<? extends Message> response) {
    return node -> peers.call(node, request, response, WAIT_MILLIS_MAX, BrokerErrors::unavailable);
  }

  /** Waits for every other node, including those that have timed out before. */
  public CompletableFuture<Void> awaitAll(Barrier barrier) {
    return await(otherNodes(), barrier);
  }

  /**
   * Like {@link #awaitAll}, for frequent changes. A node that times out is skipped until it has
   * responded to a probe, so it delays only one change.
   *
   * @param latest supplies the probe: a barrier for the most recent change
   */
  public CompletableFuture<Void> awaitResponsive(Barrier barrier, Supplier<Barrier> latest) {
    return await(
        otherNodes().filter(node -> !unresponsive.contains(node)),
        node -> sendAndTrack(node, barrier, latest));
  }

  /** Stops the probes. Later waits complete at once. */
  @Override
  public void close() {
    closed = true;
  }

  private static CompletableFuture<Void> await(Stream<NodeId> nodes, Barrier barrier) {
    return CompletableFuture.allOf(nodes.map(barrier::sendTo).toArray(CompletableFuture<?>[]::new))
        .exceptionally(_ -> null);
  }

  private CompletableFuture<?> sendAndTrack(
      NodeId node, Barrier barrier, Supplier<Barrier> latest) {
    long startNanos = System.nanoTime();
    return barrier
        .sendTo(node)
        .exceptionally(_ -> {
          long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
          if (millis >= SLOW_MILLIS && unresponsive.add(node)) {
            probeLater(node, latest);
          }
          return null;
        });
  }

  private void probeLater(NodeId node, Supplier<Barrier> latest) {
    CompletableFuture.delayedExecutor(PROBE_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
        .execute(() -> probe(node, latest));
  }

  private void probe(NodeId node, Supplier<Barrier> latest) {
    if (otherNodes().noneMatch(node::equals)) {
      unresponsive.remove(node);
      return;
    }
    var _ =
        latest
            .get()
            .sendTo(node)
            .whenComplete((_, failure) -> {
              if (failure == null) {
                unresponsive.remove(node);
              } else {
                probeLater(node, latest);
              }
            });
  }

  private Stream<NodeId> otherNodes() {
    return closed
        ? Stream.empty()
        : local.placement().nodes().stream()
            .map(NodeEndpoint::id)
            .filter(node -> !node.equals(local.self()));
  }
}
