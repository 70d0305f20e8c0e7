package dev.funes.kafka.share;

import dev.funes.broker.BrokerError;
import dev.funes.broker.QueueApi;
import dev.funes.broker.QueueSession;
import dev.funes.broker.QueueSink;
import dev.funes.broker.RequestContext;
import dev.funes.broker.share.ShareQueues;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.OpenConsumer;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.protocol.Errors;

/** A share session's leases on one queue. It is one holder for the queue engine. Thread-safe. */
final class ShareHolder implements QueueSink {
  private final QueueApi api;
  private final RequestContext context;
  private final InstantSource clock;
  private final AcquisitionLocks locks = new AcquisitionLocks();
  private final CompletableFuture<QueueSession> session = new CompletableFuture<>();
  private volatile Queue queue;
  private volatile boolean ended;

  private ShareHolder(QueueApi api, RequestContext context, InstantSource clock, Queue queue) {
    this.api = api;
    this.context = context;
    this.clock = clock;
    this.queue = queue;
  }

  /** The caller authorizes every use of the holder. */
  static ShareHolder open(
      QueueApi api, RequestContext client, InstantSource clock, Queue queue, String member) {
    ShareHolder holder = new ShareHolder(api, ShareQueues.authorized(client), clock, queue);
    // A member has a session on every node, and a member id is chosen by its client.
    String name = "%s-%016x".formatted(member, ThreadLocalRandom.current().nextLong());
    var _ =
        CompletableFuture.completedFuture(
                OpenConsumer.newBuilder()
                    .setQueue(queue.getName())
                    .setQueueId(queue.getQueueId())
                    .setHolder(name)
                    .setHolderPrefix(member + "-")
                    .build())
            .thenCompose(open -> api.hold(holder.context, open, holder))
            .whenComplete((opened, failure) -> {
              if (failure == null) {
                holder.session.complete(opened);
              } else {
                holder.ended = true;
                holder.session.completeExceptionally(failure);
              }
            });
    return holder;
  }

  /** Adopts the queue's current settings. Returns false if another holder must replace this one. */
  boolean update(Queue current) {
    if (ended || current.getQueueId() != queue.getQueueId()) {
      return false;
    }
    queue = current;
    return true;
  }

  long lockMillis() {
    return queue.getSettings().getLeaseMillis();
  }

  int heldRecords() {
    return locks.expire(clock.millis());
  }

  /**
   * @param besideOthers true if the response has records of another topic
   */
  CompletableFuture<List<Delivery>> acquire(
      List<Integer> partitions, int records, int bytes, boolean besideOthers) {
    long lockMillis = lockMillis();
    long deadline = clock.millis() + lockMillis;
    ReceiveRequest request =
        ReceiveRequest.newBuilder()
            .addAllPartitions(partitions)
            .setRecordsMax(records)
            .setBytesMax(bytes)
            .setBesideOthers(besideOthers)
            .setLeaseMillis(lockMillis)
            .build();
    return session
        .thenCompose(opened -> opened.receive(request))
        .thenApply(deliveries -> {
          locks.add(deliveries, deadline);
          return deliveries;
        });
  }

  /** Call it only after {@link #acquire} has succeeded. Cancelling the result ends the wait. */
  CompletableFuture<Boolean> awaitAvailable(List<Integer> partitions, long waitMillis) {
    return session.join().awaitAvailable(partitions, waitMillis);
  }

  CompletableFuture<Void> acknowledge(int partition, List<ShareAcknowledgement> batches) {
    return settle(locks.settlements(partition, batches, clock.millis()));
  }

  CompletableFuture<Void> release(int partition) {
    return settle(locks.releases(partition));
  }

  /** Releases all records. The result never fails. */
  CompletableFuture<Void> leave() {
    ended = true;
    return session.thenCompose(QueueSession::leave).exceptionally(_ -> null);
  }

  private CompletableFuture<Void> settle(List<Settlement> settlements) {
    if (settlements.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    long lockMillis = lockMillis();
    long renewedUntil = clock.millis() + lockMillis;
    SettleRequest.Builder request = SettleRequest.newBuilder().setQueue(queue.getName());
    for (Settlement each : settlements) {
      boolean renews = each.getAction() == Settlement.Action.EXTEND;
      request.addSettlements(renews ? each.toBuilder().setMillis(lockMillis).build() : each);
    }
    return api.settle(context, request.build())
        .thenAccept(response -> {
          List<SettleResponse.Result> results = response.getResultsList();
          for (int i = 0; i < settlements.size(); i++) {
            locks.settled(settlements.get(i), results.get(i), renewedUntil);
          }
          if (results.contains(SettleResponse.Result.UNKNOWN)) {
            throw Errors.REQUEST_TIMED_OUT.exception(
                "the leader did not respond; the acknowledgements may have taken effect");
          }
          if (results.contains(SettleResponse.Result.LEASE_LOST)) {
            throw Errors.INVALID_RECORD_STATE.exception("a record's lock has ended");
          }
        });
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void deliver(List<Delivery> deliveries) {
    throw new IllegalStateException("expected no deliveries without credit");
  }

  @Override
  public void fail(BrokerError error) {
    ended = true;
  }
}
