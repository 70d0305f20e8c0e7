package dev.funes.broker.topology;

import dev.funes.proto.v1.NodeReportResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The latest report of one other node. At most one poll is in flight. Thread-safe. */
final class PeerReport {
  /** A node that does not respond within this time counts as unreachable. */
  static final int RESPONSE_MILLIS_MAX = 3_000;

  /** Polls start at most this often, however many clients ask. */
  private static final int INTERVAL_MILLIS_MIN = 50;

  /** Stretches the interval in a large cluster, so a node makes at most 200 polls per second. */
  private static final int INTERVAL_MILLIS_PER_NODE = 5;

  /** How long a request waits for a poll before it uses the previous report. */
  private static final int WAIT_MILLIS_MAX = 500;

  private final Supplier<CompletableFuture<NodeReportResponse>> poll;
  private final Runnable onFailure;
  private volatile @Nullable NodeReportResponse latest;
  private volatile @Nullable NodeReportResponse lastReceived;
  private CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> wait = inFlight;
  private long dueNanos = System.nanoTime();

  /**
   * @param onFailure runs when a poll has failed or is late
   */
  PeerReport(Supplier<CompletableFuture<NodeReportResponse>> poll, Runnable onFailure) {
    this.onFailure = onFailure;
    this.poll = poll;
  }

  /** Returns null if the last poll failed. */
  @Nullable NodeReportResponse latest() {
    return latest;
  }

  /** Returns null if the node has never responded. */
  @Nullable NodeReportResponse lastReceived() {
    return lastReceived;
  }

  /** Polls the node unless that was just done. The future never fails. */
  synchronized CompletableFuture<?> refresh(int nodeCount) {
    long now = System.nanoTime();
    if (inFlight.isDone() && now - dueNanos >= 0) {
      dueNanos =
          now
              + TimeUnit.MILLISECONDS.toNanos(
                  Math.max(INTERVAL_MILLIS_MIN, INTERVAL_MILLIS_PER_NODE * nodeCount));
      inFlight =
          poll.get()
              .thenApply(report -> lastReceived = report)
              .handle((report, _) -> latest = report);
      wait = inFlight.copy().completeOnTimeout(null, WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
      var _ =
          wait.thenAccept(report -> {
            if (report == null) {
              onFailure.run();
            }
          });
    }
    return wait;
  }
}
