package dev.funes.amqp.channel;

import dev.funes.amqp.message.InboundAmqpMessage;
import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.gateway.MessageOperations;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The publishes of one channel that are in flight. Their returns and confirms are sent in order,
 * and consecutive confirms share a frame.
 */
final class ChannelPublishes {
  /** An estimate for a publish in flight, without its message. */
  private static final int OVERHEAD_BYTES = 256;

  /**
   * One publish in flight.
   *
   * @param sequence its number in confirms; 0 if the channel does not use them
   * @param returnable null unless the message is mandatory
   */
  private record Pending(
      long sequence, CompletableFuture<Boolean> routed, @Nullable BasicPublish returnable) {
    int heapBytes() {
      return OVERHEAD_BYTES + (returnable == null ? 0 : returnable.heapBytes());
    }
  }

  private final AmqpSession session;
  private final ChannelResponder responder;
  private final Consumer<AmqpException> failChannel;
  private final Queue<Pending> pending = new ArrayDeque<>();
  private CompletableFuture<Void> idle = AmqpSession.DONE;
  private long heapBytes;
  private long nextSequence;
  private long committed;
  private long confirmed;
  private boolean transactional;

  ChannelPublishes(ChannelResponder responder, Consumer<AmqpException> failChannel) {
    this.session = responder.session();
    this.responder = responder;
    this.failChannel = failChannel;
  }

  void selectConfirms() {
    nextSequence = Math.max(1, nextSequence);
  }

  void selectTransactions() {
    transactional = true;
  }

  int unconfirmed() {
    return usesConfirms() ? pending.size() : 0;
  }

  boolean usesConfirms() {
    return nextSequence > 0;
  }

  /** Returns a future that completes when the channel may go on. */
  CompletableFuture<Void> send(BasicPublish publish) {
    return send(session.gateway(), publish);
  }

  /** Like the other method, possibly as part of an atomic commit. */
  CompletableFuture<Void> send(MessageOperations target, BasicPublish publish) {
    Pending next =
        new Pending(
            usesConfirms() ? nextSequence++ : 0,
            store(target, publish),
            publish.returnable() == null ? null : publish);
    pending.add(next);
    heapBytes += next.heapBytes();
    if (pending.size() == 1) {
      idle = new CompletableFuture<>();
      watch(next);
    }
    // Results that wait behind a slow one no longer count against the gateway's capacity.
    boolean isFull = heapBytes > 2L * session.limits().connectionBytesMax();
    return isFull || next.routed().isCompletedExceptionally() ? idle : AmqpSession.DONE;
  }

  /** Completes on the event loop when no publish is in flight. Never fails. */
  CompletableFuture<Void> idle() {
    return idle;
  }

  long heapBytes() {
    return heapBytes;
  }

  private CompletableFuture<Boolean> store(MessageOperations target, BasicPublish publish) {
    InboundAmqpMessage published = publish.published();
    if (publish.importQueue() != null) {
      return session.gateway().importMessage(publish.importQueue(), published.message());
    }
    return publish.returnable() == null
        ? target.publish(published.message(), published.moreRoutingKeys())
        : target.publishMandatory(published.message(), published.moreRoutingKeys());
  }

  private void watch(Pending first) {
    var _ = first.routed().whenCompleteAsync((_, _) -> respond(), session.loop());
  }

  private void respond() {
    AmqpException error = null;
    while (error == null && !pending.isEmpty() && pending.element().routed().isDone()) {
      Pending done = pending.remove();
      heapBytes -= done.heapBytes();
      if (done.routed().isCompletedExceptionally()) {
        error = failed(done);
      } else {
        succeeded(done);
      }
    }
    sendConfirm();
    if (error != null) {
      pending.clear();
      heapBytes = 0;
      failChannel.accept(error);
    }
    if (pending.isEmpty()) {
      idle.complete(null);
    } else {
      watch(pending.element());
    }
  }

  private void succeeded(Pending done) {
    session.meters().count(AmqpMeters.Event.PUBLISHED, 1);
    if (done.returnable() != null && !done.routed().join()) {
      sendReturn(done.returnable());
    }
    committed = done.sequence();
  }

  /**
   * Returns null if the channel stays open. Without confirms or a transaction, only its queue
   * reports a message that it had no room for.
   */
  private @Nullable AmqpException failed(Pending done) {
    session.meters().count(AmqpMeters.Event.FAILED, 1);
    GatewayException cause = GatewayException.from(done.routed().exceptionNow());
    boolean isFull = cause.kind() == GatewayException.Kind.FULL;
    AmqpException error = AmqpFailures.of(cause);
    if (done.sequence() == 0) {
      return isFull && !transactional ? null : error;
    }
    if (!isFull && error.code() != ReplyCode.INTERNAL_ERROR) {
      return error;
    }
    sendConfirm();
    responder.send(WireWriter.of(AmqpMethod.BASIC_NACK).int64(done.sequence()).bit(false));
    committed = done.sequence();
    confirmed = committed;
    return null;
  }

  private void sendConfirm() {
    if (committed > confirmed) {
      responder.send(
          WireWriter.of(AmqpMethod.BASIC_ACK).int64(committed).bit(committed > confirmed + 1));
      confirmed = committed;
    }
  }

  private void sendReturn(BasicPublish publish) {
    Message message = publish.published().message();
    AmqpCommand.Content content = Objects.requireNonNull(publish.returnable());
    WireWriter method =
        WireWriter.of(AmqpMethod.BASIC_RETURN)
            .uint16(ReplyCode.NO_ROUTE.number())
            .string(ReplyCode.NO_ROUTE.name())
            .string(message.exchange())
            .string(message.routingKey());
    session.output().send(responder.channel(), method, content.header().write(), content.body());
    session.meters().count(AmqpMeters.Event.RETURNED, 1);
  }
}
