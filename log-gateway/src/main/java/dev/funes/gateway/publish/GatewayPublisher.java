package dev.funes.gateway.publish;

import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.RequestContext;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.Scheduler;
import dev.funes.record.Murmur2;
import dev.funes.record.RecordBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * An idempotent, batching producer that all clients of one listener share. It appends with the
 * node's own authority, so callers authorize and charge their clients.
 *
 * <p>Each partition has its own {@link PartitionPublisher}, so a partition without a leader delays
 * no other. A record is sent at once if its partition is idle, and otherwise joins the next batch.
 * Thread-safe.
 */
final class GatewayPublisher implements AutoCloseable {
  private final Broker broker;
  private final RequestContext context;
  private final Executor executor;
  private final PublisherIdentities identities;
  private final Scheduler.Task ticks;

  /** Queued copies of a message share its bytes, but encoded batches do not. */
  private final long sentBytesMax;

  /** Used only by the task that sends. */
  private final PublishBatchWriter writer;

  private final AtomicBoolean sending = new AtomicBoolean();

  // Guarded by this.
  private final Map<NamedPartition, PartitionPublisher> publishers = new HashMap<>();
  private final Set<PartitionPublisher> toVisit = new LinkedHashSet<>();
  private final Set<PartitionPublisher> awaitingLarge = new LinkedHashSet<>();
  private List<Runnable> completions = new ArrayList<>();
  private long sentBytes;
  private long sentLargeBytes;
  private boolean closed;

  /** The traffic counts under the listener of the context's connection. */
  GatewayPublisher(ListenerContext node, RequestContext context) {
    this.broker = node.broker();
    this.context = context;
    this.executor = node.executor();
    this.sentBytesMax = broker.limits().inFlightBytesMax() / 2;
    this.writer = new PublishBatchWriter(broker, context);
    // Asynchronous, because Identities calls it with its own lock held.
    this.identities =
        new PublisherIdentities(
            () -> broker.log().allocateProducerId(context), () -> execute(this::tick));
    this.ticks = node.timer().every("maintain publishers", 1_000, this::tick);
  }

  /** Throws a {@link BrokerException} if the record would make the topic reject its batch. */
  void check(Topic topic, PublishRecord record, long bytes) {
    int limit =
        Math.min(broker.limits().recordBytesMax(), batchBytesMax(topic) - RecordBatch.HEADER_BYTES);
    if (bytes > limit) {
      String message =
          "the message has %d bytes with its headers, more than the limit of %d"
              .formatted(bytes, limit);
      throw new BrokerException(
          BrokerErrors.overLimit(ErrorCode.RECORD_TOO_LARGE, "message", message, limit));
    }
    if (record.key() == null && topic.isCompacted()) {
      throw new BrokerException(
          BrokerErrors.invalid(
              "key", "the message has no key, but is routed to a compacted topic"));
    }
  }

  /**
   * Queues a record that has passed {@link #check}. Its result fails with UNKNOWN_TOPIC if the
   * topic is deleted.
   */
  QueuedPublish append(Topic topic, PublishRecord record, long bytes, PublishSource sender) {
    int partition = partition(topic, record, sender);
    QueuedPublish queued;
    CompletableFuture<Void> room;
    boolean startsBatch;
    synchronized (this) {
      if (closed) {
        var failure = new BrokerException(BrokerErrors.unavailable("this node is shutting down"));
        return new QueuedPublish(record, partition, failedFuture(failure), 0);
      }
      PartitionPublisher publisher =
          publishers.computeIfAbsent(
              new NamedPartition(topic.name(), partition), this::newPublisher);
      publisher.useTopic(topic.topicId());
      queued = publisher.add(record, bytes, batchBytesMax(topic), System.nanoTime());
      room = publisher.room();
      // An existing batch is already due for a visit, or waits for a result that causes one.
      startsBatch = queued.index() == 0;
      if (startsBatch) {
        toVisit.add(publisher);
      }
    }
    if (room != null) {
      sender.pauseUntil(room);
    }
    if (startsBatch) {
      wake();
    }
    return queued;
  }

  BrokerConnection connection() {
    return context.connection();
  }

  /** The size of the records that are not confirmed yet. */
  synchronized long bytes() {
    return publishers.values().stream().mapToLong(PartitionPublisher::bytes).sum();
  }

  @Override
  public void close() {
    ticks.cancel();
    synchronized (this) {
      closed = true;
      BrokerError error = BrokerErrors.unknownOutcome("this node is shutting down");
      publishers.values().forEach(publisher -> publisher.failAll(error));
    }
    complete();
    writer.close();
    context.connection().close();
  }

  static int partition(Topic topic, PublishRecord record, PublishSource sender) {
    if (topic.partitionCount() == 1 || ResourceNames.usesOnePartition(topic.name())) {
      return 0;
    }
    // A duplicate must reach the partition of its first version, also from another connection.
    byte[] key = record.key() != null ? record.key() : record.deduplicationId();
    return key == null
        ? Math.floorMod(sender.number(), topic.partitionCount())
        : Murmur2.partition(key, topic.partitionCount());
  }

  private PartitionPublisher newPublisher(NamedPartition partition) {
    return new PartitionPublisher(partition, completion -> completions.add(completion));
  }

  private int batchBytesMax(Topic topic) {
    return Math.min(broker.limits().batchBytesMax(), topic.batchBytesMax());
  }

  private void wake() {
    if (!sending.get() && sending.compareAndSet(false, true)) {
      execute(this::send);
    }
  }

  private void send() {
    while (true) {
      PartitionPublisher publisher;
      PartitionPublisher.Attempt attempt;
      synchronized (this) {
        if (toVisit.isEmpty() || sentBytes >= sentBytesMax) {
          sending.set(false);
          return;
        }
        Iterator<PartitionPublisher> first = toVisit.iterator();
        publisher = first.next();
        first.remove();
        if (sentLargeBytes >= sentBytesMax && publisher.hasLargeBatchNext()) {
          awaitingLarge.add(publisher);
          continue;
        }
        attempt = publisher.next(identities::next, System.nanoTime());
        if (attempt == null) {
          continue;
        }
        toVisit.add(publisher);
        countSent(attempt.batch(), 1);
      }
      CompletableFuture<Void> queued = new CompletableFuture<>();
      var _ =
          Futures.call(
                  () -> writer.write(publisher.partition, attempt, () -> queued.complete(null)))
              .whenComplete(
                  (receipt, failure) -> {
                    queued.complete(null);
                    execute(() -> onResult(publisher, attempt, receipt, failure));
                  });
      if (!queued.isDone()) {
        var _ = queued.thenRun(() -> execute(this::send));
        return;
      }
    }
  }

  private void onResult(
      PartitionPublisher publisher,
      PartitionPublisher.Attempt attempt,
      BatchReceipt receipt,
      @Nullable Throwable failure) {
    long delayMillis = 0;
    synchronized (this) {
      countSent(attempt.batch(), -1);
      if (failure == null) {
        publisher.onCommitted(attempt, receipt, System.nanoTime());
      } else {
        delayMillis = publisher.onFailed(attempt, BrokerErrors.from(failure), System.nanoTime());
      }
    }
    if (delayMillis > 0) {
      CompletableFuture.delayedExecutor(delayMillis, TimeUnit.MILLISECONDS, this::execute)
          .execute(() -> visit(publisher));
      wake();
    } else {
      visit(publisher);
    }
    complete();
  }

  /** Large batches are counted apart, so that they do not hold back other partitions. */
  private void countSent(PublishBatch batch, int sign) {
    if (!batch.isLarge()) {
      sentBytes += sign * batch.bytes;
      return;
    }
    sentLargeBytes += sign * batch.bytes;
    if (sentLargeBytes < sentBytesMax) {
      toVisit.addAll(awaitingLarge);
      awaitingLarge.clear();
    }
  }

  private void visit(PartitionPublisher publisher) {
    synchronized (this) {
      failIfDeleted(publisher);
      toVisit.add(publisher);
    }
    wake();
    complete();
  }

  private void tick() {
    long now = System.nanoTime();
    synchronized (this) {
      publishers.values().removeIf(publisher -> publisher.isIdle(now));
      for (PartitionPublisher publisher : publishers.values()) {
        if (publisher.bytes() > 0) {
          failIfDeleted(publisher);
          publisher.expire(now);
          toVisit.add(publisher);
        }
      }
    }
    wake();
    complete();
  }

  private void failIfDeleted(PartitionPublisher publisher) {
    Topic topic = broker.view().topic(publisher.partition.topic());
    if (topic == null || !topic.hasPartition(publisher.partition.partition())) {
      publisher.failAll(BrokerErrors.unknownTopic(publisher.partition.topic()));
    }
  }

  private void complete() {
    List<Runnable> due;
    synchronized (this) {
      if (completions.isEmpty()) {
        return;
      }
      due = completions;
      completions = new ArrayList<>();
    }
    due.forEach(Runnable::run);
  }

  private void execute(Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException e) {
      // The node is stopping, and close() fails what is left.
    }
  }
}
