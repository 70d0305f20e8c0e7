package dev.funes.amqp.v1.link;

import dev.funes.amqp.channel.AmqpMeters;
import dev.funes.amqp.v1.message.OutboundMessage;
import dev.funes.broker.PrintableText;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.ConsumerSubscription;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.HeldMessages;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageSink;
import dev.funes.gateway.ReceivedMessage;
import dev.funes.proto.v1.ConsumerDetails;
import dev.funes.proto.v1.ConsumerSummary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.apache.qpid.protonj2.buffer.ProtonBufferUtils;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.LinkError;
import org.jspecify.annotations.Nullable;

/**
 * A link that delivers the messages of a subscription, and passes the client's credit on to it.
 *
 * <p>It runs on the connection's event loop. Only its {@link Sink} runs on the gateway's threads,
 * and reads the volatile fields.
 */
public final class ConsumerLink extends SendingLink {
  private static final int TAG_LENGTH_MAX = 200;

  /** The payload is empty if the source does not select the message. */
  @SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
  private record Encoded(ReceivedMessage received, byte[] payload) {}

  private final HeldMessages held;
  private final ConsumerOutcomes outcomes;
  private final LinkCredit credit = new LinkCredit();
  private volatile @Nullable LinkSource source;
  private @Nullable GatewayException earlyFailure;
  private boolean started;

  /** The withdrawal, return or poll in flight. No credit is granted meanwhile. */
  private CompletableFuture<?> step = ConnectionContext.DONE;

  /** The latest return of a message. New credit waits for it, so that nothing overtakes it. */
  private CompletableFuture<Void> returned = ConnectionContext.DONE;

  private long flows;
  private boolean refillScheduled;
  private volatile boolean backlogged;
  private volatile int highestCredit;

  private ConsumerLink(SessionContext session, Sender sender) {
    super(session, sender, sender.getRemoteSenderSettleMode());
    this.held = new HeldMessages(connection.holding());
    this.outcomes = new ConsumerOutcomes(this, held);
  }

  /** Returns the link once the function has subscribed its sink to a source. */
  public static CompletableFuture<AttachedLink> attach(
      SessionContext session,
      Sender sender,
      Function<MessageSink, CompletableFuture<LinkSource>> subscribe) {
    ConsumerLink link = new ConsumerLink(session, sender);
    return subscribe
        .apply(link.new Sink())
        .thenApplyAsync(link::subscribed, session.connection().loop());
  }

  private AttachedLink subscribed(LinkSource opened) {
    source = opened;
    connection.meters().countConsumers(1);
    return this;
  }

  @Override
  public void start() {
    started = true;
    if (earlyFailure != null) {
      ended(earlyFailure);
    }
  }

  public int unacknowledged() {
    return held.size();
  }

  @Override
  public void resume() {
    if (!isStopping()) {
      source().subscription().onReady();
      refill();
    }
  }

  @Override
  public void tick() {
    held.timedOut()
        .ifPresent(reason -> detach(new Amqp10Exception(AmqpError.PRECONDITION_FAILED, reason)));
    refill(); // Other links may have made room.
  }

  @Override
  protected CompletableFuture<?> release(boolean closes) {
    connection.meters().countConsumers(-1);
    ConsumerSubscription subscription = source().subscription();
    List<ReceivedMessage> unsent = outbox.truncate(0);
    endBacklog();
    // Without the withdrawal, the messages that the link gives back could be leased to it again.
    return Futures.ended(step.thenCompose(_ -> subscription.withdraw()))
        .thenComposeAsync(
            _ -> {
              unsent.forEach(this::giveBack);
              outcomes.abandon();
              return session.settlements().idle();
            },
            connection.loop())
        .thenCompose(_ -> subscription.cancel())
        .thenComposeAsync(_ -> source().close(closes), connection.loop());
  }

  @Override
  void creditChanged() {
    flows++;
    scheduleRefill();
  }

  @Override
  void sent(OutgoingDelivery delivery, @Nullable ReceivedMessage message) {
    connection.meters().count(AmqpMeters.Event.DELIVERED, 1);
    outcomes.await(delivery, Objects.requireNonNull(message));
    scheduleRefill();
  }

  LinkSource source() {
    return Objects.requireNonNull(source);
  }

  void scheduleRefill() {
    if (!refillScheduled) {
      refillScheduled = true;
      connection.loop().execute(this::refill);
    }
  }

  private void refill() {
    refillScheduled = false;
    countHeap(held.heapBytes());
    endBacklog();
    if (!step.isDone() || isStopping() || !isUsable() || !connection.output().isOpen()) {
      return;
    }
    ConsumerSubscription subscription = source().subscription();
    int offered = sender.getCredit();
    if (offered > highestCredit) {
      highestCredit = offered;
      subscription.detailsChanged();
    }
    var demand =
        new LinkCredit.Demand(sender.getCredit(), sender.isDraining(), outbox.size(), held.room());
    switch (credit.next(demand, !returned.isDone())) {
      case LinkCredit.Withdraw() -> awaitStep(subscription.withdraw(), _ -> credit.withdrawn());
      case LinkCredit.Trim(int kept) -> {
        outbox.truncate(kept).forEach(this::giveBack);
        refill();
      }
      case LinkCredit.AwaitReturn() -> awaitStep(returned.thenApply(_ -> 0), _ -> {});
      case LinkCredit.Drain(int room) -> drain(room);
      case LinkCredit.Grant(int messages) -> subscription.grant(messages);
      case LinkCredit.Rest() -> {}
    }
  }

  /** Must not wait for the step: the poll of a stream continues only while the sink is ready. */
  private void endBacklog() {
    if (backlogged && outbox.size() == 0) {
      backlogged = false;
      source().subscription().onReady();
    }
  }

  /** Only the queue's leaders know that it is empty, once they have the earlier settlements. */
  private void drain(int room) {
    if (!connection.output().acceptsDeliveries()) {
      return;
    }
    if (room == 0) {
      outbox.drained();
      return;
    }
    long flowsBefore = flows;
    awaitStep(
        session.settlements().idle().thenCompose(_ -> source().subscription().poll(room)),
        delivered -> {
          if (delivered == 0 && flows == flowsBefore && !isStopping() && isUsable()) {
            outbox.drained();
          }
        });
  }

  private void awaitStep(CompletableFuture<Integer> operation, Consumer<Integer> action) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    step = done;
    connection.after(
        operation,
        () -> {
          done.complete(null);
          if (operation.isCompletedExceptionally()) {
            ended(GatewayException.from(operation.exceptionNow()));
          } else {
            action.accept(operation.join());
            refill();
          }
        });
  }

  private void arrived(List<Encoded> messages) {
    for (Encoded message : messages) {
      requireFit(message.payload().length);
      credit.arrived(message.received().isFromStream());
      if (isStopping()) {
        session.settlements().add(message.received(), Disposition.RETURN);
      } else if (message.payload().length == 0) {
        session.settlements().add(message.received(), Disposition.ACK);
      } else if (!held.absorb(message.received())) {
        held.add(message.received());
        outbox.add(message.payload(), message.received());
      }
    }
    backlogged |= outbox.size() > 0;
    scheduleRefill();
  }

  private void requireFit(int bytes) {
    UnsignedLong limit = sender.getRemoteMaxMessageSize();
    if (limit != null && limit.longValue() > 0 && bytes > limit.longValue() && !isStopping()) {
      detach(
          new Amqp10Exception(
              LinkError.MESSAGE_SIZE_EXCEEDED,
              "a message of %d bytes exceeds the link's max-message-size (%s)"
                  .formatted(bytes, limit)));
    }
  }

  /** Returns a message that the client's application has not seen. */
  void giveBack(ReceivedMessage unseen) {
    held.remove(unseen);
    returned = session.settlements().settle(List.of(unseen), Disposition.RETURN);
  }

  private void ended(GatewayException cause) {
    if (!started) {
      earlyFailure = cause;
    } else if (!isStopping()) {
      detach(
          cause.kind() == GatewayException.Kind.NOT_FOUND
              ? new Amqp10Exception(AmqpError.RESOURCE_DELETED, cause.getMessage())
              : cause);
    }
  }

  /** The gateway calls it on its own threads. */
  private final class Sink implements MessageSink {
    @Override
    public boolean isReady() {
      return !backlogged && connection.output().acceptsDeliveries();
    }

    @Override
    public void deliver(List<ReceivedMessage> messages) {
      long now = connection.clock().millis();
      List<Encoded> encoded = messages.stream().map(each -> encode(each, now)).toList();
      long bytes = encoded.stream().mapToLong(each -> each.payload().length).sum();
      connection.output().expect(bytes);
      connection
          .loop()
          .execute(() -> {
            try {
              arrived(encoded);
            } finally {
              connection.output().expect(-bytes);
            }
          });
    }

    private Encoded encode(ReceivedMessage received, long now) {
      Message message = received.takeMessage();
      if (!source().selects(message)) {
        return new Encoded(received, new byte[0]);
      }
      Map<String, Object> annotations = new HashMap<>(received.streamHeaders());
      if (received.deliveryCount() > 1 && source().whenReleased() == Disposition.REQUEUE) {
        annotations.put("x-delivery-count", received.deliveryCount() - 1L);
      }
      return new Encoded(
          received,
          ProtonBufferUtils.toByteArray(
              OutboundMessage.encode(message, received.earlierDeliveries(), annotations, now)));
    }

    @Override
    public void fail(GatewayException cause) {
      connection.loop().execute(() -> ended(cause));
    }

    @Override
    public ConsumerSummary describe() {
      return ConsumerSummary.newBuilder()
          .setTag(PrintableText.of(sender.getName(), TAG_LENGTH_MAX))
          .setChannel(session.number())
          .setAutoAck(sendsSettled())
          .build();
    }

    @Override
    public ConsumerDetails details(LongUnaryOperator timeoutMillis) {
      LinkSource opened = source;
      ConsumerDetails.Builder details =
          ConsumerDetails.newBuilder()
              .setTag(sender.getName())
              .setSelector(opened == null ? "" : opened.selector())
              .setTimeoutMillis(timeoutMillis.applyAsLong(connection.holding().timeoutMillis()));
      return (highestCredit == 0 ? details : details.setPrefetch(highestCredit)).build();
    }
  }
}
