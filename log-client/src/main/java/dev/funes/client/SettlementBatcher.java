package dev.funes.client;

import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Sends the settlements of a queue consumer in batches, and repeats them until they have a result.
 *
 * <p>Each partition is in at most one call at a time. That keeps its settlements in order, and a
 * partition without a leader does not hold up the others. Any thread may submit; all else runs on
 * the consumer's loop.
 */
final class SettlementBatcher {
  // With the longest reasons, a request stays below the nodes' message limit.
  private static final int BATCH_MAX = 2_000;
  private static final long ATTEMPT_MILLIS_MAX = 10_000;
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 500;

  private static final class Pending {
    final Settlement settlement;
    final CompletableFuture<SettleOutcome> result = new CompletableFuture<>();
    final long submittedNanos = System.nanoTime();
    boolean maybeApplied;

    Pending(Settlement settlement) {
      this.settlement = settlement;
    }

    int partition() {
      return settlement.getReceipt().getPartition();
    }
  }

  private final NodeConnections connections;
  private final QueueLoop loop;
  private final String queue;
  private final ClientConfig config;
  // These three are guarded by this object.
  private final List<Pending> submitted = new ArrayList<>();
  private boolean drainScheduled;
  private boolean closed;
  private final Map<Integer, Deque<Pending>> waiting = new LinkedHashMap<>();
  private final Set<Integer> busyPartitions = new HashSet<>();
  private final Set<Pending> inFlight = new HashSet<>();

  SettlementBatcher(
      NodeConnections connections, QueueLoop loop, String queue, ClientConfig config) {
    this.connections = connections;
    this.loop = loop;
    this.queue = queue;
    this.config = config;
  }

  synchronized CompletableFuture<SettleOutcome> submit(Settlement settlement) {
    if (closed) {
      return CompletableFuture.failedFuture(closedFailure());
    }
    Pending pending = new Pending(settlement);
    submitted.add(pending);
    if (!drainScheduled) {
      drainScheduled = true;
      loop.execute(this::sendWaiting);
    }
    return pending.result;
  }

  private synchronized void drain() {
    submitted.forEach(
        each -> waiting.computeIfAbsent(each.partition(), absent -> new ArrayDeque<>()).add(each));
    submitted.clear();
    drainScheduled = false;
  }

  private void sendWaiting() {
    drain();
    for (List<Pending> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
      inFlight.addAll(batch);
      send(batch, 0);
    }
  }

  private List<Pending> nextBatch() {
    List<Pending> batch = new ArrayList<>();
    waiting.forEach((partition, pending) -> {
      if (batch.size() < BATCH_MAX && busyPartitions.add(partition)) {
        while (batch.size() < BATCH_MAX && !pending.isEmpty()) {
          batch.add(pending.remove());
        }
      }
    });
    waiting.values().removeIf(Deque::isEmpty);
    return batch;
  }

  private void send(List<Pending> batch, int failures) {
    if (inFlight.isEmpty()) {
      return; // Closed during the pause.
    }
    SettleRequest.Builder request = SettleRequest.newBuilder().setQueue(queue);
    batch.forEach(each -> request.addSettlements(each.settlement));
    ServerAddress address = connections.next();
    long attemptMillis = Math.min(ATTEMPT_MILLIS_MAX, config.requestTimeout().toMillis());
    Channel channel;
    try {
      channel = connections.channel(address);
    } catch (FunesException e) {
      loop.execute(() -> failed(batch, failures, address, CallFailure.unsent(e)));
      return;
    }
    ClientCalls.asyncUnaryCall(
        channel.newCall(
            QueueServiceGrpc.getSettleMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(attemptMillis, TimeUnit.MILLISECONDS)),
        request.build(),
        new StreamObserver<SettleResponse>() {
          @Override
          public void onNext(SettleResponse response) {
            loop.execute(() -> responded(batch, failures, address, response));
          }

          @Override
          public void onError(Throwable failure) {
            loop.execute(() -> failed(batch, failures, address, CallFailure.of(failure)));
          }

          @Override
          public void onCompleted() {}
        });
  }

  private void responded(
      List<Pending> batch, int failures, ServerAddress address, SettleResponse response) {
    connections.succeeded(address);
    for (int i = 0; i < batch.size(); i++) {
      Pending pending = batch.get(i);
      switch (i < response.getResultsCount()
          ? response.getResults(i)
          : SettleResponse.Result.UNKNOWN) {
        case SETTLED -> pending.result.complete(SettleOutcome.CONFIRMED);
        case LEASE_LOST ->
            pending.result.complete(
                mayHaveEndedLease(pending) ? SettleOutcome.UNKNOWN : SettleOutcome.LEASE_LOST);
        default -> pending.maybeApplied = true;
      }
    }
    repeatUnfinished(batch, failures, address, 0);
  }

  /**
   * A repeated ack is confirmed again, but these find that their own first attempt ended the lease.
   */
  private static boolean mayHaveEndedLease(Pending pending) {
    Settlement.Action action = pending.settlement.getAction();
    return pending.maybeApplied
        && action != Settlement.Action.ACK
        && action != Settlement.Action.EXTEND;
  }

  private void failed(
      List<Pending> batch, int failures, ServerAddress address, CallFailure failure) {
    if (!failure.fromNode()) {
      connections.failed(address, failure.isConnectionRefused());
    }
    for (Pending pending : batch) {
      pending.maybeApplied |=
          failure.isAmbiguous() || (failure.isTransient() && !failure.neverSent());
      if (!failure.isTransient()) {
        giveUp(pending, failure.exception());
      }
    }
    repeatUnfinished(batch, failures, address, failure.retryAfterMillis());
  }

  private void repeatUnfinished(
      List<Pending> batch, int failures, ServerAddress address, long pauseMillisMin) {
    List<Pending> unfinished = new ArrayList<>();
    for (Pending pending : batch) {
      if (System.nanoTime() - pending.submittedNanos > config.deliveryTimeout().toNanos()) {
        pending.result.complete(SettleOutcome.UNKNOWN);
      }
      busyPartitions.remove(pending.partition());
      if (pending.result.isDone()) {
        inFlight.remove(pending);
      } else {
        unfinished.add(pending);
      }
    }
    if (!unfinished.isEmpty()) {
      unfinished.forEach(each -> busyPartitions.add(each.partition()));
      connections.deprioritize(address);
      loop.schedule(
          () -> send(unfinished, failures + 1),
          Math.max(
              pauseMillisMin, Backoff.millis(failures + 1, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX)));
    }
    sendWaiting();
  }

  private static void giveUp(Pending pending, FunesException cause) {
    if (pending.maybeApplied) {
      pending.result.complete(SettleOutcome.UNKNOWN);
    } else {
      pending.result.completeExceptionally(cause);
    }
  }

  /** Ends every settlement that has no result yet. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    drain();
    List<Pending> unsent = waiting.values().stream().flatMap(Deque::stream).toList();
    List<Pending> sent = List.copyOf(inFlight);
    waiting.clear();
    inFlight.clear();
    sent.forEach(each -> each.result.complete(SettleOutcome.UNKNOWN));
    unsent.forEach(each -> giveUp(each, closedFailure()));
  }

  private static FunesException closedFailure() {
    return new FunesException(ErrorCode.CLOSED, "the consumer is closed");
  }
}
