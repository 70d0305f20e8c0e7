package dev.funes.amqp.channel;

import dev.funes.gateway.Disposition;
import dev.funes.gateway.ReceivedMessage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Passes the settlements of one channel to the gateway, once for each turn of the event loop. */
final class ChannelSettlements {
  private final AmqpSession session;
  private final Map<Disposition, List<ReceivedMessage>> collected =
      new EnumMap<>(Disposition.class);
  private CompletableFuture<Void> idle = AmqpSession.DONE;
  private int callsInFlight;

  ChannelSettlements(AmqpSession session) {
    this.session = session;
  }

  void add(ReceivedMessage message, Disposition disposition) {
    if (collected.isEmpty()) {
      session.loop().execute(this::flush);
    }
    collected.computeIfAbsent(disposition, _ -> new ArrayList<>()).add(message);
  }

  /**
   * Completes when every settlement so far has a result. Never fails: AMQP has no response to an
   * acknowledgement, and a message whose settlement is lost is delivered again.
   */
  CompletableFuture<Void> idle() {
    flush();
    return idle;
  }

  /** Settles messages at once, for a caller that needs the result. */
  CompletableFuture<Void> settle(List<ReceivedMessage> messages, Disposition disposition) {
    switch (disposition) {
      case ACK -> session.meters().count(AmqpMeters.Event.ACKED, messages.size());
      case REQUEUE, FAIL, ABANDON ->
          session.meters().count(AmqpMeters.Event.REQUEUED, messages.size());
      case REJECT -> session.meters().count(AmqpMeters.Event.REJECTED, messages.size());
      case RETURN -> {}
    }
    if (callsInFlight++ == 0) {
      idle = new CompletableFuture<>();
    }
    CompletableFuture<Void> result = session.gateway().settle(messages, disposition);
    var _ = result.whenCompleteAsync((_, _) -> done(), session.loop());
    return result;
  }

  private void flush() {
    collected.forEach(
        (disposition, messages) -> {
          var _ = settle(messages, disposition);
        });
    collected.clear();
  }

  private void done() {
    if (--callsInFlight == 0) {
      idle.complete(null);
    }
  }
}
