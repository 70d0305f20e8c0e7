package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.raft.RaftUnavailableException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The read barriers that wait for another node. A barrier on a broken path would only time out, so
 * it is failed, and its caller retries at the next leader. Thread-safe.
 */
final class PendingBarriers {
  /** Existing connections may still work when new ones do not, so only a late barrier fails. */
  private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private record Barrier(NodeId leader, long startNanos, CompletableFuture<?> result) {}

  private final Set<Barrier> pending = ConcurrentHashMap.newKeySet();
  private final LongSupplier nanoTime;

  PendingBarriers(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the barrier.
   *
   * @param leader null if none is known
   */
  <T> CompletableFuture<T> watch(@Nullable NodeId leader, CompletableFuture<T> result) {
    if (leader != null && !result.isDone()) {
      Barrier barrier = new Barrier(leader, nanoTime.getAsLong(), result);
      pending.add(barrier);
      var _ = result.whenComplete((_, _) -> pending.remove(barrier));
    }
    return result;
  }

  /** Returns the leaders of the late barriers. */
  Set<NodeId> lateLeaders() {
    return late().map(Barrier::leader).collect(Collectors.toSet());
  }

  /** Fails the late barriers of the leaders that this node cannot use. */
  void failLate(Predicate<NodeId> isBroken) {
    late()
        .filter(barrier -> isBroken.test(barrier.leader))
        .forEach(barrier ->
            barrier.result.completeExceptionally(
                new RaftUnavailableException("node " + barrier.leader + " is unreachable")));
  }

  private Stream<Barrier> late() {
    long now = nanoTime.getAsLong();
    return pending.stream().filter(barrier -> now - barrier.startNanos >= LATE_NANOS);
  }
}
