package dev.funes.gateway.commit;

import dev.funes.broker.InternalNames;
import dev.funes.broker.quota.SharedCap;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.ProducerEpoch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The transactional ids with which a node commits for its clients. Each serves one commit at a
 * time. Thread-safe.
 */
final class TransactionalIds {
  /** How long the readers of a commit's targets wait after its node has died. */
  static final int TIMEOUT_MILLIS = 10_000;

  private static final int IDS_MAX = 256;

  /** The coordinator may forget an id that has been idle for longer. */
  private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** An id and the epoch of its next transaction. */
  record Id(String name, ProducerEpoch producer) {}

  private record Ready(Id id, long sinceNanos) {}

  private final CommitNode node;

  /** A connection without a commit in progress may use the reserve. */
  private final SharedCap<Integer> turns = new SharedCap<>(IDS_MAX, 1);

  // Guarded by this.
  private final Deque<Ready> ready = new ArrayDeque<>();
  private final Deque<String> uninitialized = new ArrayDeque<>();

  TransactionalIds(CommitNode node) {
    this.node = node;
    for (int i = 0; i < SharedCap.limit(IDS_MAX, true); i++) {
      uninitialized.add(InternalNames.TRANSACTION_PREFIX + node.self().value() + "." + i);
    }
  }

  /**
   * Waits while all ids are in use. The caller must {@link #release} or {@link #discard} the id.
   */
  CompletableFuture<Id> take(int client) {
    CompletableFuture<Void> turn = turns.take(client, 1);
    return (turn.isDone() ? turn : turn.thenRunAsync(() -> {}, node.executor()))
        .thenCompose(_ -> node.retry().idempotent(this::next))
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                turns.release(client, 1);
              }
            });
  }

  synchronized void release(int client, Id id) {
    ready.push(new Ready(id, node.clock().nanos()));
    turns.release(client, 1);
  }

  /** The id is used last, because its transaction may still be waiting for a participant. */
  synchronized void discard(int client, Id id) {
    uninitialized.addLast(id.name);
    turns.release(client, 1);
  }

  private CompletableFuture<Id> next() {
    String name;
    synchronized (this) {
      Ready last = ready.poll();
      if (last != null && node.clock().nanos() - last.sinceNanos < IDLE_NANOS_MAX) {
        return CompletableFuture.completedFuture(last.id);
      }
      name = last == null ? uninitialized.remove() : last.id.name;
    }
    var request =
        InitTransactionsRequest.newBuilder()
            .setTransactionalId(name)
            .setTimeoutMillis(Math.min(TIMEOUT_MILLIS, node.transactionTimeoutMillisMax()))
            .build();
    return Futures.call(() -> node.init(request))
        .thenApply(response -> new Id(name, response.getProducer()))
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                synchronized (this) {
                  uninitialized.addLast(name);
                }
              }
            });
  }
}
