package dev.funes.gateway.forward;

import static dev.funes.gateway.forward.BlockingCalls.await;

import com.google.protobuf.ByteString;
import dev.funes.broker.Policies;
import dev.funes.cluster.CatalogChange;
import dev.funes.cluster.CatalogEntry;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.forward.ForwardMeters.SweepReason;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueueSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Deletes stored queues that have expired, and auto-delete queues whose last consumer was on a node
 * that has crashed. It asks the leaders about a queue only when that could be due. One thread at a
 * time sweeps.
 */
final class UnusedQueues {
  /** The attribute of an auto-delete queue that has had a consumer. */
  static final String CONSUMED = "gateway.consumed";

  private static final int CHECKS_IN_FLIGHT_MAX = 32;

  /** How often an auto-delete queue is checked for its first consumer. */
  private static final long FIRST_CONSUMER_MILLIS = 3_000;

  private static final long CHECK_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

  private final ForwardContext node;
  private final ForwardMeters meters;
  private final long graceMillis;

  /** The time of the next check, by queue id. */
  private final Map<Long, Long> dueNanos = new ConcurrentHashMap<>();

  /** An expiry that a policy has set, and when this node first saw it. */
  private record PolicyExpiry(long millis, long sinceNanos) {}

  /** By queue id. As in RabbitMQ, the time without use starts again when a policy changes it. */
  private final Map<Long, PolicyExpiry> policyExpiries = new ConcurrentHashMap<>();

  /**
   * @param graceMillis how long the consumers of an auto-delete queue have to reconnect
   */
  UnusedQueues(ForwardContext node, ForwardMeters meters, long graceMillis) {
    this.node = node;
    this.meters = meters;
    this.graceMillis = graceMillis;
  }

  static boolean canGoUnused(DeclaredQueue queue) {
    return queue.isAutoDelete() || queue.expiresMillis().isPresent();
  }

  void sweep(List<DeclaredQueue> queues) throws InterruptedException {
    Set<Long> ids =
        queues.stream().map(each -> each.queue().getQueueId()).collect(Collectors.toSet());
    dueNanos.keySet().retainAll(ids);
    policyExpiries.keySet().retainAll(ids);
    List<CompletableFuture<Void>> checks = new ArrayList<>();
    for (DeclaredQueue queue : queues) {
      observePolicy(queue.queue());
      Long due = dueNanos.get(queue.queue().getQueueId());
      if (canGoUnused(queue) && (due == null || System.nanoTime() - due >= 0)) {
        checks.add(Futures.ended(check(queue.queue()))); // The next sweep repeats a failed check.
      }
      if (checks.size() == CHECKS_IN_FLIGHT_MAX) {
        await(Futures.all(checks));
        checks.clear();
      }
    }
    await(Futures.all(checks));
  }

  private void observePolicy(Queue queue) {
    long id = queue.getQueueId();
    OptionalLong millis = Policies.expiresMillis(queue);
    PolicyExpiry known = policyExpiries.get(id);
    if (millis.isEmpty()) {
      policyExpiries.remove(id);
    } else if (known == null || known.millis != millis.getAsLong()) {
      policyExpiries.put(id, new PolicyExpiry(millis.getAsLong(), System.nanoTime()));
      dueNanos.remove(id);
    }
  }

  /** Returns the part of a queue's time without use that counts towards its expiry. */
  private long countedMillis(Queue queue, long unusedMillis) {
    OptionalLong millis = Policies.expiresMillis(queue);
    PolicyExpiry known = policyExpiries.get(queue.getQueueId());
    if (millis.isEmpty()) {
      return unusedMillis;
    }
    return known == null || known.millis != millis.getAsLong()
        ? 0
        : Math.min(
            unusedMillis, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - known.sinceNanos));
  }

  private CompletableFuture<Void> check(Queue queue) {
    var request = DescribeQueueRequest.newBuilder().setName(queue.getName()).build();
    return Futures.call(() -> node.broker().queues().describe(node.own(), request))
        .thenCompose(response -> decide(response.getSummary()));
  }

  private CompletableFuture<Void> decide(QueueSummary summary) {
    if (summary.getIncomplete()
        || (summary.getConsumersIncomplete() && summary.getConsumerCount() == 0)) {
      return CompletableFuture.completedFuture(null);
    }
    Queue queue = summary.getQueue();
    DeclaredQueue declared = DeclaredQueue.of(queue);
    boolean isConsumed = summary.getConsumerCount() > 0;
    long unusedMillis = isConsumed ? 0 : summary.getUnusedMillis();
    long leftMillis =
        declared.expiresMillis().orElse(Long.MAX_VALUE) - countedMillis(queue, unusedMillis);
    if (!isConsumed && leftMillis <= 0) {
      return delete(summary, SweepReason.EXPIRED);
    }
    if (declared.isAutoDelete() && queue.containsAttributes(CONSUMED)) {
      if (unusedMillis >= graceMillis) {
        return delete(summary, SweepReason.AUTO_DELETE);
      }
      leftMillis = Math.min(leftMillis, graceMillis - unusedMillis);
    } else if (declared.isAutoDelete()) {
      if (isConsumed) {
        return markConsumed(queue.getQueueId());
      }
      leftMillis = Math.min(leftMillis, FIRST_CONSUMER_MILLIS);
    }
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(leftMillis, CHECK_MILLIS_MAX));
    dueNanos.put(queue.getQueueId(), System.nanoTime() + waitNanos);
    return CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> delete(QueueSummary summary, SweepReason reason) {
    return node.removals()
        .deleteUnusedQueue(summary.getQueue(), summary.getFigures())
        .thenRun(() -> meters.count(reason));
  }

  /** The mark is replicated, because this node may be the one that crashes. */
  private CompletableFuture<Void> markConsumed(long queueId) {
    CatalogEntry entry = node.routes().catalog().get(queueId);
    if (entry == null) {
      return CompletableFuture.completedFuture(null);
    }
    // Protobuf merges messages that are concatenated.
    byte[] value =
        ByteString.copyFrom(entry.value())
            .concat(Queue.newBuilder().putAttributes(CONSUMED, "true").build().toByteString())
            .toByteArray();
    var change = CatalogChange.NONE.put(entry.key(), entry.version(), value);
    return node.broker().catalog().change(change).thenRun(() -> {});
  }
}
