package dev.funes.broker.catalog;

import dev.funes.cluster.NodeId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Waits until the other nodes have applied a version of the catalog. A node that lets a call time
 * out is not waited for again until it has responded to a probe, so it delays changes only once.
 * Thread-safe.
 */
final class CatalogPropagation {
  static final int WAIT_MILLIS_MAX = 2_000;

  /** A call that fails sooner, such as on a refused connection, is cheap to repeat. */
  private static final int SLOW_MILLIS = 250;

  private static final int PROBE_PAUSE_MILLIS = 200;

  private final Supplier<List<NodeId>> others;
  private final BiFunction<NodeId, Long, CompletableFuture<?>> call;
  private final Set<NodeId> unreachable = ConcurrentHashMap.newKeySet();
  private final AtomicLong latest = new AtomicLong();

  /**
   * @param call asks a node to apply a version, and ends within {@link #WAIT_MILLIS_MAX}
   */
  CatalogPropagation(
      Supplier<List<NodeId>> others, BiFunction<NodeId, Long, CompletableFuture<?>> call) {
    this.others = others;
    this.call = call;
  }

  /** Never fails. */
  CompletableFuture<Void> await(long version) {
    latest.accumulateAndGet(version, Math::max);
    return CompletableFuture.allOf(
        others.get().stream()
            .filter(node -> !unreachable.contains(node))
            .map(node -> await(node, version))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<?> await(NodeId node, long version) {
    long startNanos = System.nanoTime();
    return call.apply(node, version)
        .exceptionally(
            _ -> {
              long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
              if (millis >= SLOW_MILLIS && unreachable.add(node)) {
                probeLater(node);
              }
              return null;
            });
  }

  private void probeLater(NodeId node) {
    CompletableFuture.delayedExecutor(PROBE_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
        .execute(() -> probe(node));
  }

  private void probe(NodeId node) {
    if (!others.get().contains(node)) {
      unreachable.remove(node);
      return;
    }
    var _ =
        call.apply(node, latest.get())
            .whenComplete(
                (_, failure) -> {
                  if (failure == null) {
                    unreachable.remove(node);
                  } else {
                    probeLater(node);
                  }
                });
  }
}
