package dev.funes.gateway.transientqueue;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.QueueSession;
import dev.funes.broker.QueueSink;
import dev.funes.gateway.Message;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A queue in the memory of this node. It has the sessions and settlements of a stored queue, but no
 * lease deadlines or dead letters. Thread-safe; the operations of one thread take effect in order.
 * Sinks and dependent actions run on the thread of {@link TransientQueues}, and must not block.
 *
 * <p>Once the transient queue has ended, its sinks and operations fail with UNKNOWN_QUEUE and the
 * reason.
 */
public final class TransientQueue {
  /**
   * The state of a queue.
   *
   * @param ready includes expired messages that have not reached the head in memory
   */
  public record Counts(long ready, int consumers, int delayed) {}

  private final TransientQueueContext node;
  private final TransientQueueAddress address;
  private final LiveTransientQueue live;

  TransientQueue(
      TransientQueueContext node, TransientQueueAddress address, LiveTransientQueue live) {
    this.node = node;
    this.address = address;
    this.live = live;
  }

  public TransientQueueAddress address() {
    return address;
  }

  /** Adds a consumer without credit. Fails with QUEUE_IN_USE if it conflicts with another. */
  public CompletableFuture<QueueSession> consume(QueueSink sink, boolean exclusive, int priority) {
    return consume(sink, exclusive, priority, "");
  }

  /** Like the other method, with a JMS selector unless that is empty. */
  public CompletableFuture<QueueSession> consume(
      QueueSink sink, boolean exclusive, int priority, String selector) {
    return call(() -> {
      TransientQueueSession session =
          new TransientQueueSession(node, live, sink, exclusive, priority);
      live.subscribe(session, selector);
      return session;
    });
  }

  /** Adds a consumer of copies of the waiting messages. */
  public CompletableFuture<QueueSession> browse(QueueSink sink, Predicate<Message> selector) {
    return call(() -> {
      var session = new TransientQueueSession(node, live, sink, false, Integer.MIN_VALUE);
      live.browse(session, selector);
      return session;
    });
  }

  /** Adds a holder that takes messages only with {@link QueueSession#receive}. */
  public CompletableFuture<QueueSession> hold(QueueSink sink) {
    return call(() -> {
      TransientQueueSession session = new TransientQueueSession(node, live, sink, false, 0);
      live.join(session);
      return session;
    });
  }

  /** Never fails: the leases of a queue that has ended are lost. */
  public CompletableFuture<SettleResponse> settle(List<Settlement> settlements) {
    return call(() -> {
      var response = SettleResponse.newBuilder();
      settlements.forEach(settlement -> response.addResults(live.settle(settlement)));
      live.dispatch();
      return response.build();
    });
  }

  /** Counts every message that was confirmed before the call. */
  public CompletableFuture<Counts> counts() {
    return node.inbox()
        .catchUp()
        .thenCombineAsync(
            node.inbox().startOffset(),
            (_, start) -> {
              node.rereads().requireReadable(live, start);
              return live.counts();
            },
            node.thread());
  }

  /** Like {@link #counts}, but asks no leader, and so can miss the latest messages. */
  public CompletableFuture<Counts> recentCounts() {
    return call(live::counts);
  }

  /** Removes the ready messages, including all that were confirmed, and returns their number. */
  public CompletableFuture<Long> purge() {
    return node.inbox().catchUp().thenApplyAsync(_ -> live.purge(), node.thread());
  }

  /** Fails the consumers and holders, and requeues their messages. */
  public void endSessions(BrokerError error) {
    node.thread().execute(() -> live.endSessions(error));
  }

  /** Ends the queue and drops its messages. */
  public void close() {
    String name = live.queue().getName();
    BrokerError deleted =
        BrokerErrors.of(ErrorCode.UNKNOWN_QUEUE, "queue " + name + " was deleted");
    node.thread().execute(() -> live.end(deleted));
  }

  private <T> CompletableFuture<T> call(Supplier<T> operation) {
    return CompletableFuture.supplyAsync(operation, node.thread());
  }
}
