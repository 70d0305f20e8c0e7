package dev.funes.gateway.consume;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.BrokerError;
import dev.funes.broker.ClientIdentity;
import dev.funes.broker.QueueSession;
import dev.funes.broker.QueueSink;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.ConsumerOptions;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GetResult;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.gateway.declare.QueueHandle;
import dev.funes.proto.v1.ConsumerDetails;
import dev.funes.proto.v1.ConsumerSummary;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One session on a queue, and the messages that a client has from it. After it is cancelled, it
 * keeps the session until they are settled, because leaving would release them. Thread-safe.
 */
final class ConsumerHolder implements ConsumerSubscription, QueueSink {
  private static final long HAND_OVER_SECONDS_MAX = 10;
  private static final int POLL_MESSAGES_MAX = 1_000;
  private static final ReceiveRequest ONE =
      ReceiveRequest.newBuilder().setRecordsMax(1).setCountReady(true).build();

  private final QueueHandle queue;
  private final ConsumerOptions options;
  private final @Nullable MessageSink sink;
  private final LeaseSettler settler;
  private final @Nullable PrefetchedLeases prefetched;
  private final Consumer<ConsumerHolder> onEnd;
  private final CompletableFuture<QueueSession> session = new CompletableFuture<>();
  private final CompletableFuture<Void> unlisted = new CompletableFuture<>();

  // Guarded by this.
  private long unsettled;
  private boolean stopped;
  private boolean failed;
  private @Nullable CompletableFuture<Void> cancelled;
  private @Nullable CompletableFuture<Void> allSettled;
  private @Nullable CompletableFuture<Void> left;

  /**
   * @param sink null for a holder that only takes messages with {@link #take}
   */
  ConsumerHolder(
      QueueHandle queue,
      ConsumerOptions options,
      @Nullable MessageSink sink,
      Executor executor,
      Consumer<ConsumerHolder> onEnd) {
    this.queue = queue;
    this.options = options.withNewId();
    this.sink = sink;
    this.settler =
        new LeaseSettler(queue::settle, BrokerCalls::retryIdempotent, executor, this::release);
    this.onEnd = onEnd;
    this.prefetched =
        sink == null || options.keepsLeases() || queue.stored().isEmpty()
            ? null
            : new PrefetchedLeases(queue);
  }

  CompletableFuture<Void> open() {
    return Futures.call(() -> sink == null ? queue.hold(this) : queue.consume(this, options))
        .whenComplete((opened, failure) -> {
          if (failure == null) {
            session.complete(opened);
          } else {
            onEnd.accept(this);
            session.completeExceptionally(failure);
          }
        })
        .thenRun(() -> {});
  }

  QueueHandle handle() {
    return queue;
  }

  @Override
  public String queue() {
    return queue.name();
  }

  @Override
  public void listOn(ClientIdentity connection) {
    ConsumerSummary summary = options.describe(queue.name(), Objects.requireNonNull(sink));
    var _ = unlisted.thenRun(connection.addConsumer(summary));
  }

  @Override
  public void grant(int messages) {
    session.join().grant(messages);
  }

  @Override
  public CompletableFuture<Integer> withdraw() {
    return session.thenCompose(QueueSession::withdraw);
  }

  @Override
  public CompletableFuture<Integer> poll(int messagesMax) {
    int count = Math.min(messagesMax, POLL_MESSAGES_MAX);
    return session
        .thenCompose(opened -> BrokerCalls.retryIdempotent(() -> opened.receive(count)))
        .thenApply(deliveries -> {
          deliver(deliveries);
          return deliveries.size();
        });
  }

  @Override
  public void onReady() {
    session.join().onReady();
  }

  @Override
  public CompletableFuture<Void> cancel() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    synchronized (this) {
      if (cancelled != null) {
        return cancelled;
      }
      cancelled = result;
    }
    unlisted.complete(null);
    var _ =
        (sink != null && queue.hasSingleActiveConsumer() ? handOver() : unsubscribe())
            .whenComplete((_, _) -> result.complete(null));
    return result;
  }

  @Override
  public boolean isReady() {
    return sink == null || sink.isReady();
  }

  @Override
  public void detailsChanged() {
    session.join().detailsChanged();
  }

  @Override
  public ConsumerDetails details() {
    if (sink == null) {
      return ConsumerDetails.newBuilder().setTimeoutMillis(0).build();
    }
    ConsumerDetails details = sink.details(queue::consumerTimeoutMillis);
    return options.keepsLeases() ? details : details.toBuilder().clearTimeoutMillis().build();
  }

  /** Every listener of the gateway spools its output. */
  @Override
  public boolean isSpooled() {
    return true;
  }

  @Override
  public void deliver(List<Delivery> deliveries) {
    if (prefetched != null) {
      for (Delivery each : deliveries) {
        prefetched.delivered(each.getReceipt());
      }
    }
    Objects.requireNonNull(sink).deliver(leases(deliveries));
  }

  @Override
  public void fail(BrokerError error) {
    boolean isListening;
    synchronized (this) {
      isListening = cancelled == null && !failed;
      failed = true;
    }
    unlisted.complete(null);
    onEnd.accept(this);
    var _ = leave();
    if (sink != null && isListening) {
      sink.fail(GatewayException.of(error));
    }
  }

  CompletableFuture<Optional<GetResult>> take() {
    synchronized (this) {
      unsettled++; // Keeps the session while the call is in flight.
    }
    return session
        .thenCompose(opened -> BrokerCalls.retryIdempotent(() -> opened.receive(ONE)))
        .thenCompose(this::counted)
        .whenComplete((_, _) -> release(1));
  }

  private CompletableFuture<Optional<GetResult>> counted(List<Delivery> deliveries) {
    if (deliveries.isEmpty()) {
      return completedFuture(Optional.empty());
    }
    Delivery delivery = deliveries.getFirst();
    ReceivedMessage received = leases(deliveries).getFirst();
    CompletableFuture<Long> ready =
        delivery.hasReady()
            ? completedFuture(delivery.getReady())
            : Futures.call(queue::remaining).exceptionally(_ -> 0L);
    return ready.thenApply(count -> Optional.of(new GetResult(received, count)));
  }

  CompletableFuture<Void> settle(Settlement settlement, boolean needsLease) {
    if (prefetched != null) {
      prefetched.settled(settlement.getReceipt());
    }
    return needsLease ? settler.addRequiringLease(settlement) : settler.add(settlement);
  }

  /** Ends the session after the pending settlements, and releases the other messages. */
  CompletableFuture<Void> close() {
    return settler.flushed().thenCompose(_ -> cancel()).thenCompose(_ -> leave());
  }

  /**
   * Keeps the next single active consumer waiting until this one's messages are settled, because
   * clients cancel before they close. The result does not wait for that.
   */
  private CompletableFuture<Void> handOver() {
    return Futures.ended(withdraw())
        .thenCompose(_ -> {
          CompletableFuture<Void> settled = new CompletableFuture<>();
          synchronized (this) {
            allSettled = settled;
          }
          release(0);
          CompletableFuture<Void> done =
              settled
                  .completeOnTimeout(null, HAND_OVER_SECONDS_MAX, TimeUnit.SECONDS)
                  .thenCompose(_ -> unsubscribe());
          return settled.isDone() ? done : completedFuture(null);
        });
  }

  private CompletableFuture<Void> unsubscribe() {
    return Futures.ended(session.thenCompose(QueueSession::unsubscribe))
        .thenCompose(_ -> {
          synchronized (this) {
            stopped = true;
          }
          release(0);
          return sink == null || options.browses() ? completedFuture(null) : queue.consumerLeft();
        });
  }

  private List<ReceivedMessage> leases(List<Delivery> deliveries) {
    synchronized (this) {
      unsettled += deliveries.size();
    }
    List<ReceivedMessage> leases = new ArrayList<>(deliveries.size());
    deliveries.forEach(delivery -> leases.add(new UnsettledDelivery(this, delivery)));
    return leases;
  }

  /** This many messages no longer need the session. */
  void release(int count) {
    CompletableFuture<Void> waiting;
    boolean leaves;
    synchronized (this) {
      unsettled -= count;
      if (unsettled > 0) {
        return;
      }
      waiting = allSettled;
      leaves = stopped;
    }
    if (waiting != null) {
      waiting.complete(null);
    }
    if (leaves) {
      var _ = leave();
    }
  }

  private CompletableFuture<Void> leave() {
    CompletableFuture<Void> result = new CompletableFuture<>();
    synchronized (this) {
      if (left != null) {
        return left;
      }
      left = result;
    }
    settler.stop();
    var _ =
        session
            .thenCompose(QueueSession::leave)
            .whenComplete((_, _) -> {
              onEnd.accept(this);
              result.complete(null);
            });
    return result;
  }
}
