package dev.funes.raft.node;

import dev.funes.cluster.NodeId;
import dev.funes.raft.RemoteLinks;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures how long other nodes take to respond to a trivial call. Unlike a TCP handshake, the call
 * needs CPU time in the other process, so it is slow while that node is overloaded or still
 * compiling its code. Not thread-safe.
 */
final class ResponseTimes {

  /** The number of calls that the moving average mostly reflects. */
  private static final int AVERAGED_CALLS = 8;

  /** After this long without a call, the node may have restarted. */
  private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Several Raft groups ask about the same node in one round. */
  private static final long INTERVAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * @param averageNanos the average of the calls before this one; negative if there were none
   */
  private record Call(long sentNanos, CompletableFuture<Long> tookNanos, long averageNanos) {}

  private final RemoteLinks remote;
  private final LongSupplier nanoTime;
  private final Map<NodeId, Call> lastCalls = new HashMap<>();

  ResponseTimes(RemoteLinks remote, LongSupplier nanoTime) {
    this.remote = remote;
    this.nanoTime = nanoTime;
  }

  /**
   * Returns the node's recent average, or the age of a call in flight if that is greater. Also
   * sends the next call, so it must be called regularly. Does not block.
   */
  long millis(NodeId node) {
    long now = nanoTime.getAsLong();
    Call last = lastCalls.get(node);
    if (last != null && !last.tookNanos().isDone()) {
      return TimeUnit.NANOSECONDS.toMillis(Math.max(last.averageNanos(), now - last.sentNanos()));
    }
    long average = -1;
    if (last != null && now - last.sentNanos() - last.tookNanos().join() < STALE_NANOS) {
      long took = last.tookNanos().join();
      long before = last.averageNanos();
      average = before < 0 ? took : before + (took - before) / AVERAGED_CALLS;
    }
    if (last == null || now - last.sentNanos() >= INTERVAL_NANOS_MIN) {
      // An error is a response too.
      CompletableFuture<Long> took =
          remote.reaches(node, Set.of()).handle((_, _) -> nanoTime.getAsLong() - now);
      lastCalls.put(node, new Call(now, took, average));
    }
    return TimeUnit.NANOSECONDS.toMillis(Math.max(0, average));
  }
}
