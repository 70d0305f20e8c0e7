package dev.funes.gateway.transientqueue;

import dev.funes.broker.BrokerError;
import dev.funes.broker.QueueSession;
import dev.funes.broker.QueueSink;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Queue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A holder of a transient queue's messages. The public methods are thread-safe; the others belong
 * to the thread of {@link TransientQueues}.
 */
final class TransientQueueSession implements QueueSession {
  private static final int BATCH_BYTES_MAX = 256 << 10;

  private final TransientQueueContext node;
  private final LiveTransientQueue queue;
  private final QueueSink sink;
  private final boolean exclusive;
  private final int priority;
  private List<Delivery> batch = new ArrayList<>();
  private int batchBytes;
  private int credit;
  private TransientQueueMessages.@Nullable Search search;
  private boolean unsubscribed;

  TransientQueueSession(
      TransientQueueContext node,
      LiveTransientQueue queue,
      QueueSink sink,
      boolean exclusive,
      int priority) {
    this.node = node;
    this.queue = queue;
    this.sink = sink;
    this.exclusive = exclusive;
    this.priority = priority;
  }

  @Override
  public Queue queue() {
    return queue.queue();
  }

  @Override
  public void grant(int records) {
    node.thread()
        .execute(() -> {
          credit = Math.clamp((long) credit + records, 0, Integer.MAX_VALUE);
          queue.dispatch();
        });
  }

  @Override
  public CompletableFuture<Integer> withdraw() {
    return CompletableFuture.supplyAsync(
        () -> {
          int unused = credit;
          credit = 0;
          return unused;
        },
        node.thread());
  }

  @Override
  public void onReady() {
    node.thread().execute(queue::dispatch);
  }

  /** Sees every message that was confirmed before the call. */
  @Override
  public CompletableFuture<List<Delivery>> receive(int recordsMax) {
    return node.inbox().catchUp().thenComposeAsync(_ -> queue.get(this, recordsMax), node.thread());
  }

  @Override
  public CompletableFuture<Void> unsubscribe() {
    return CompletableFuture.runAsync(
        () -> {
          unsubscribed = true;
          queue.unsubscribe(this);
        },
        node.thread());
  }

  @Override
  public CompletableFuture<Void> leave() {
    return CompletableFuture.runAsync(() -> queue.leave(this), node.thread());
  }

  /** A queue ends with its connection, so no holder can resume. */
  @Override
  public void detach() {
    var _ = leave();
  }

  /** Null without a selector. */
  TransientQueueMessages.@Nullable Search search() {
    return search;
  }

  void setSearch(TransientQueueMessages.Search begun) {
    search = begun;
  }

  boolean isExclusive() {
    return exclusive;
  }

  int priority() {
    return priority;
  }

  boolean wantsMore() {
    return credit > 0 && (!batch.isEmpty() || sink.isReady());
  }

  void add(Delivery delivery) {
    credit--;
    batch.add(delivery);
    batchBytes += delivery.getRecord().getSerializedSize();
    if (batchBytes >= BATCH_BYTES_MAX) {
      flush();
    }
  }

  void flush() {
    if (!batch.isEmpty()) {
      List<Delivery> deliveries = batch;
      batch = new ArrayList<>();
      batchBytes = 0;
      sink.deliver(deliveries);
    }
  }

  void fail(BrokerError error) {
    if (!unsubscribed) {
      sink.fail(error);
    }
  }
}
