package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpMethod;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.amqp.wire.WireWriter;
import dev.funes.gateway.Disposition;
import dev.funes.gateway.GetResult;
import dev.funes.gateway.HeldMessages;
import dev.funes.gateway.ReceivedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Serves {@code basic.get} on one channel. The automatic acks of consecutive gets share a commit,
 * so that each get waits only for its lease. Only the event loop uses it.
 */
final class ChannelGets {
  private static final long ACK_DELAY_MILLIS = 50;

  private final AmqpSession session;
  private final ChannelResponder responder;
  private final UnackedDeliveries unacked;
  private final HeldMessages held;
  private final ChannelSettlements settlements;
  private final List<ReceivedMessage> deferred = new ArrayList<>(0);

  /** True while a timer runs. The first ack before that is not deferred. */
  private boolean deferring;

  ChannelGets(
      ChannelResponder responder,
      UnackedDeliveries unacked,
      HeldMessages held,
      ChannelSettlements settlements) {
    this.session = responder.session();
    this.responder = responder;
    this.unacked = unacked;
    this.held = held;
    this.settlements = settlements;
  }

  CompletableFuture<Void> get(String queue, boolean noAck) {
    if (!noAck && held.room() == 0) {
      throw ReplyCode.PRECONDITION_FAILED.error(
          "the node has reached its limit of unacknowledged messages, and this channel has "
              + held.size());
    }
    return get(queue, noAck, !deferred.isEmpty() || !settlements.idle().isDone());
  }

  private CompletableFuture<Void> get(String queue, boolean noAck, boolean hasOpenAcks) {
    return session
        .gateway()
        .get(queue)
        .thenComposeAsync(
            result -> {
              if (result.isEmpty() && hasOpenAcks) {
                flush(); // In an ordered queue, those messages block their keys.
                return settlements
                    .idle()
                    .thenComposeAsync(_ -> get(queue, noAck, false), session.loop());
              }
              if (result.isEmpty()) {
                responder.send(WireWriter.of(AmqpMethod.BASIC_GET_EMPTY).string(""));
              } else if (held.absorb(result.get().received())) {
                return get(queue, noAck);
              } else {
                send(result.get(), noAck);
              }
              return AmqpSession.DONE;
            },
            session.loop());
  }

  /** Passes on the deferred acks. */
  void flush() {
    deferred.forEach(message -> settlements.add(message, Disposition.ACK));
    deferred.clear();
  }

  private void send(GetResult taken, boolean noAck) {
    if (!session.output().isOpen()) {
      settlements.add(taken.received(), Disposition.RETURN);
      return;
    }
    EncodedDelivery message = EncodedDelivery.of(taken.received(), session);
    long tag = unacked.nextTag();
    WireWriter method =
        message.describe(WireWriter.of(AmqpMethod.BASIC_GET_OK), tag).uint32(taken.remaining());
    session.output().send(responder.channel(), method, message.header(), message.body());
    session.meters().count(AmqpMeters.Event.DELIVERED, 1);
    if (noAck) {
      acknowledge(taken.received());
    } else {
      unacked.add(new UnackedDeliveries.Entry(tag, taken.received(), null));
      held.add(taken.received());
    }
  }

  private void acknowledge(ReceivedMessage message) {
    deferred.add(message);
    if (!deferring) {
      endDelay();
    }
  }

  private void endDelay() {
    deferring = !deferred.isEmpty();
    flush();
    if (deferring) {
      CompletableFuture.delayedExecutor(ACK_DELAY_MILLIS, TimeUnit.MILLISECONDS, session.loop())
          .execute(this::endDelay);
    }
  }
}
