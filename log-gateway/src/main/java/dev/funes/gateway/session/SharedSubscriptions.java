package dev.funes.gateway.session;

import static dev.funes.gateway.forward.BlockingCalls.await;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import dev.funes.broker.QueueAttributes;
import dev.funes.broker.SessionKeys;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.forward.ForwardContext;
import dev.funes.gateway.pubsub.RowTableClient;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.RowTable;
import dev.funes.proto.v1.StoredShare;
import dev.funes.proto.v1.StoredShare.State;
import dev.funes.proto.v1.StoredShareMember;
import dev.funes.proto.v1.TableRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Deletes the queue of a shared subscription when its last member has left.
 *
 * <p>A node marks the subscription's head as closing, finds no member, and marks it as ended. A
 * join in between reopens the head, so the second change fails. A later join first completes the
 * deletion. A member therefore never loses its queue, and never gets that of an ended subscription.
 * Thread-safe, but one thread sweeps.
 */
final class SharedSubscriptions {
  private static final int SWEEP_TICKS = 5;
  private static final int PAGE_BYTES_MAX = 4 << 10;
  private static final long SHARD_BYTES_MAX = 4 * SessionRows.SHARD_BYTES_MAX;
  private static final StoredShare ABSENT = StoredShare.getDefaultInstance();
  private static final CompletableFuture<Void> DONE = completedFuture(null);

  private final ForwardContext node;
  private final RowTableClient rows;
  private final ShareMembers members;
  final ShareAuthors authors;
  private int ticks;

  SharedSubscriptions(ForwardContext node, SessionRows sessions) {
    this.node = node;
    this.rows = new RowTableClient(node.broker().rows(), RowTable.ROW_TABLE_SESSIONS);
    this.members = new ShareMembers(rows, sessions);
    this.authors = new ShareAuthors(node, members);
  }

  /** Afterwards, this node's catalog does not have the queue of an ended subscription. */
  CompletableFuture<Void> join(String queue, StoredShareMember member) {
    return BrokerCalls.retryIdempotent(() ->
        endIfUnused(queue, false)
            .thenCompose(head ->
                change(
                    queue,
                    head,
                    head.getState() == State.OPEN ? head : head(State.OPEN, 0),
                    ShareMembers.row(queue, member)))
            .thenCompose(_ -> node.routes().sync()));
  }

  CompletableFuture<Void> leave(String queue, StoredShareMember member) {
    // The next sweep or join repeats a deletion that fails.
    return members.remove(queue, member).thenCompose(_ -> Futures.ended(endIfUnused(queue, false)));
  }

  /** Ends the subscriptions whose last sessions have ended. Call it every second. */
  void sweep() throws InterruptedException {
    if (++ticks % SWEEP_TICKS != 0) {
      return;
    }
    for (int shard = 0; shard < rows.api().shardCount(); shard++) {
      ByteString from = key("");
      ByteString to = RowTableClient.endOf(from);
      while (rows.api().leads(shard)) {
        List<TableRow> heads =
            rows.api().peek(rows.table(), shard, RowTableClient.range(from, to, PAGE_BYTES_MAX));
        if (heads.isEmpty()) {
          break;
        }
        await(
            Futures.ended(
                Futures.all(
                    heads.stream()
                        .map(row -> sweep(row.getKey().substring(1).toStringUtf8()))
                        .toList())));
        from = RowTableClient.after(heads.getLast().getKey());
      }
    }
  }

  private CompletableFuture<Void> sweep(String queue) {
    return endIfUnused(queue, true).thenCompose(_ -> authors.refresh(queue));
  }

  /** Returns the head that remains, which is not an ended one. */
  private CompletableFuture<StoredShare> endIfUnused(String queue, boolean prunesAll) {
    return rows.get(rows.api().shardOf(queue), List.of(key(queue)))
        .thenCompose(found ->
            advance(
                queue, RowTableClient.parse(StoredShare.parser(), found.getRows(0)), prunesAll));
  }

  private CompletableFuture<StoredShare> advance(
      String queue, StoredShare head, boolean prunesAll) {
    if (head.equals(ABSENT)) {
      return completedFuture(head);
    }
    if (head.getState() == State.ENDED) {
      return deleteQueue(queue, head.getQueueId()).thenCompose(_ -> change(queue, head, ABSENT));
    }
    return members
        .prune(queue, prunesAll)
        .thenCompose(hasMember ->
            hasMember
                ? completedFuture(head)
                : successor(queue, head)
                    .thenCompose(next -> change(queue, head, next))
                    .thenCompose(next -> advance(queue, next, false)));
  }

  /** A queue stays if it may have members without rows. */
  private CompletableFuture<StoredShare> successor(String queue, StoredShare head) {
    return head.getState() == State.OPEN
        ? completedFuture(head(State.CLOSING, 0))
        : find(queue)
            .thenApply(found ->
                head(
                    State.ENDED,
                    found
                        .filter(each -> !each.containsAttributes(QueueAttributes.UNLISTED_MEMBERS))
                        .map(Queue::getQueueId)
                        .orElse(0L)));
  }

  private CompletableFuture<Void> deleteQueue(String queue, long id) {
    return find(queue)
        .thenCompose(found ->
            found
                .filter(each -> each.getQueueId() == id)
                .map(node.removals()::deleteUnusedQueue)
                .orElse(DONE));
  }

  private CompletableFuture<Optional<Queue>> find(String queue) {
    return node.routes()
        .sync()
        .thenApply(_ -> Optional.ofNullable(node.broker().queueLookup().byName(queue)));
  }

  private CompletableFuture<StoredShare> change(
      String queue, StoredShare before, StoredShare after, TableRow... added) {
    List<TableRow> all = new ArrayList<>(List.of(added));
    all.addFirst(
        after.equals(ABSENT)
            ? RowTableClient.delete(key(queue))
            : RowTableClient.put(key(queue), after.toByteString()));
    return rows.change(
            rows.api().shardOf(queue),
            before.equals(ABSENT) ? null : before.toByteString(),
            all,
            added.length == 0 ? Long.MAX_VALUE : SHARD_BYTES_MAX)
        .thenApply(result ->
            switch (result) {
              case DONE -> after;
              case FULL -> throw SessionRows.full("a raft group", SHARD_BYTES_MAX);
              default ->
                  throw new GatewayException(
                      GatewayException.Kind.UNAVAILABLE,
                      "other clients keep changing the same shared subscription");
            });
  }

  private static StoredShare head(State state, long queueId) {
    return StoredShare.newBuilder()
        .setState(state)
        .setQueueId(queueId)
        .setNonce(ThreadLocalRandom.current().nextLong())
        .build();
  }

  private static ByteString key(String queue) {
    return SessionKeys.key(SessionKeys.SHARE, queue);
  }
}
