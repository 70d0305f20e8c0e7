package dev.funes.gateway.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.ErrorCode;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayException;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Settles the leases of one holder. It has one request in flight, and what arrives meanwhile
 * becomes the next one. A request that fails because the cluster is unavailable is reported, and
 * still repeated: otherwise its messages would stay leased to a holder that has forgotten them.
 * Thread-safe.
 */
final class LeaseSettler {
  private static final int REQUEST_SETTLEMENTS_MAX = 10_000;

  private record Request(
      List<Settlement> settlements, Set<Settlement> lost, CompletableFuture<Void> settled) {}

  private final Function<List<Settlement>, CompletableFuture<SettleResponse>> settle;
  private final Function<Supplier<CompletableFuture<Void>>, CompletableFuture<Void>> retry;
  private final Executor executor;
  private final IntConsumer onSettled;

  // Guarded by this.
  private final Deque<Request> waiting = new ArrayDeque<>(1);
  private CompletableFuture<Void> last = completedFuture(null);
  private boolean busy;

  private volatile boolean stopped;

  /**
   * @param retry repeats an attempt for as long as a caller should wait
   * @param onSettled receives the number of settlements that have ended
   */
  LeaseSettler(
      Function<List<Settlement>, CompletableFuture<SettleResponse>> settle,
      Function<Supplier<CompletableFuture<Void>>, CompletableFuture<Void>> retry,
      Executor executor,
      IntConsumer onSettled) {
    this.settle = settle;
    this.retry = retry;
    this.executor = executor;
    this.onSettled = onSettled;
  }

  /** The result is shared with the other settlements of the request. */
  CompletableFuture<Void> add(Settlement settlement) {
    return enqueue(settlement).settled();
  }

  /** Like {@link #add}, but also fails if the settlement came too late to take effect. */
  CompletableFuture<Void> addRequiringLease(Settlement settlement) {
    Request request = enqueue(settlement);
    return request
        .settled()
        .thenRun(() -> {
          if (request.lost().contains(settlement)) {
            throw GatewayException.leaseLost();
          }
        });
  }

  private Request enqueue(Settlement settlement) {
    Request request;
    boolean start;
    synchronized (this) {
      request = waiting.peekLast();
      if (request == null || request.settlements().size() == REQUEST_SETTLEMENTS_MAX) {
        request = new Request(new ArrayList<>(), new HashSet<>(), new CompletableFuture<>());
        waiting.add(request);
        last = request.settled();
      }
      request.settlements().add(settlement);
      start = !busy;
      busy = true;
    }
    if (start) {
      sendLater(); // On another thread, so that the acks of one read share a request.
    }
    return request;
  }

  /** Completes when every settlement so far has ended. Never fails. */
  synchronized CompletableFuture<Void> flushed() {
    return Futures.ended(last);
  }

  /** The holder is leaving, which releases its leases, so failed requests are not repeated. */
  void stop() {
    stopped = true;
  }

  private boolean isRepeated(@Nullable Throwable failure) {
    return failure != null
        && !stopped
        && GatewayException.from(failure).kind() == GatewayException.Kind.UNAVAILABLE;
  }

  private void sendLater() {
    try {
      executor.execute(this::send);
    } catch (RejectedExecutionException e) {
      // The node is stopping. The leases end when its holders are no longer renewed.
    }
  }

  private void send() {
    Request request;
    synchronized (this) {
      request = waiting.poll();
      busy = request != null;
    }
    if (request == null) {
      return;
    }
    AtomicReference<List<Settlement>> open = new AtomicReference<>(request.settlements());
    var _ =
        BrokerCalls.ignoring(
                ErrorCode.UNKNOWN_QUEUE, retry.apply(() -> attempt(open, request.lost())))
            .whenComplete((_, failure) -> {
              List<Settlement> repeated =
                  isRepeated(failure) ? Objects.requireNonNull(open.get()) : List.of();
              for (Settlement settlement : repeated) {
                var _ = add(settlement);
              }
              sendLater();
              onSettled.accept(request.settlements().size() - repeated.size());
              if (failure == null) {
                request.settled().complete(null);
              } else {
                request.settled().completeExceptionally(failure);
              }
            });
  }

  /** Leaves the settlements with an unknown result in the reference, and then fails. */
  private CompletableFuture<Void> attempt(
      AtomicReference<List<Settlement>> open, Set<Settlement> lost) {
    List<Settlement> sent = Objects.requireNonNull(open.get());
    return settle
        .apply(sent)
        .thenAccept(response -> {
          List<Settlement> unknown = new ArrayList<>();
          for (int i = 0; i < sent.size(); i++) {
            if (response.getResults(i) == SettleResponse.Result.UNKNOWN) {
              unknown.add(sent.get(i));
            } else if (response.getResults(i) == SettleResponse.Result.LEASE_LOST) {
              lost.add(sent.get(i));
            }
          }
          if (!unknown.isEmpty()) {
            open.set(unknown);
            throw new GatewayException(
                GatewayException.Kind.UNAVAILABLE,
                "the leader of a queue did not confirm a settlement");
          }
        });
  }
}
