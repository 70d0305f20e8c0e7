package dev.funes.gateway.commit;

import dev.funes.broker.InternalNames;
import dev.funes.broker.quota.SharedCap;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.ProducerEpoch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids with which a node commits for its clients. Each serves one commit at a
 * time. Those that the node itself coordinates come first, because they need no calls to another
 * node. Thread-safe.
 */
final class TransactionalIds {
  /** How long the readers of a commit's targets wait after its node has died. */
  static final int TIMEOUT_MILLIS = 10_000;

  private static final int IDS_MAX = 256;

  /** The coordinator may forget an id that has been idle for longer. */
  private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** For this long, a discarded id is used only after all others. */
  private static final long AVOIDED_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** An id and the epoch of its next transaction. */
  record Id(String name, ProducerEpoch producer) {}

  private record Ready(Id id, long sinceNanos) {}

  private record Uninitialized(String name, long avoidedUntilNanos) {}

  private final CommitNode node;

  /** A connection without a commit in progress may use the reserve. */
  private final SharedCap<Integer> turns = new SharedCap<>(IDS_MAX, 1);

  // Guarded by this.
  private final Deque<Ready> ready = new ArrayDeque<>();
  private final Deque<Uninitialized> uninitialized = new ArrayDeque<>();

  TransactionalIds(CommitNode node) {
    this.node = node;
    for (int i = 0; i < SharedCap.limit(IDS_MAX, true); i++) {
      String name = InternalNames.TRANSACTION_PREFIX + node.self().value() + "." + i;
      uninitialized.add(new Uninitialized(name, node.clock().nanos()));
    }
  }

  /**
   * Waits while all ids are in use. The caller must {@link #release} or {@link #discard} the id.
   */
  CompletableFuture<Id> take(int client) {
    CompletableFuture<Void> turn = turns.take(client, 1);
    return (turn.isDone() ? turn : turn.thenRunAsync(() -> {}, node.executor()))
        .thenCompose(_ -> node.retry().idempotent(this::next))
        .whenComplete((_, failure) -> {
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
    avoid(id.name);
    turns.release(client, 1);
  }

  private synchronized void avoid(String name) {
    uninitialized.addLast(new Uninitialized(name, node.clock().nanos() + AVOIDED_NANOS));
  }

  private static <T> @Nullable T removeFirst(Deque<T> ids, Predicate<T> wanted) {
    for (Iterator<T> each = ids.iterator(); each.hasNext(); ) {
      T id = each.next();
      if (wanted.test(id)) {
        each.remove();
        return id;
      }
    }
    return null;
  }

  private CompletableFuture<Id> next() {
    String name;
    synchronized (this) {
      long nowNanos = node.clock().nanos();
      Ready last = removeFirst(ready, each -> node.coordinates(each.id.name));
      Uninitialized local =
          last != null
              ? null
              : removeFirst(
                  uninitialized,
                  each -> nowNanos - each.avoidedUntilNanos >= 0 && node.coordinates(each.name));
      if (last == null && local == null) {
        last = ready.poll();
      }
      if (last == null) {
        name = (local == null ? uninitialized.remove() : local).name;
      } else if (nowNanos - last.sinceNanos < IDLE_NANOS_MAX) {
        return CompletableFuture.completedFuture(last.id);
      } else {
        name = last.id.name;
      }
    }
    var request =
        InitTransactionsRequest.newBuilder()
            .setTransactionalId(name)
            .setTimeoutMillis(Math.min(TIMEOUT_MILLIS, node.transactionTimeoutMillisMax()))
            .build();
    return Futures.call(() -> node.init(request))
        .thenApply(response -> new Id(name, response.getProducer()))
        .whenComplete((_, failure) -> {
          if (failure != null) {
            avoid(name);
          }
        });
  }
}
