package dev.funes.stomp.session;

import dev.funes.gateway.GatewayException;
import dev.funes.stomp.frame.Frame;
import dev.funes.stomp.frame.Rejections;
import java.util.concurrent.CompletableFuture;

/** Executes the frames of a connected client. Only the event loop calls it. */
public final class Session {
  private final SessionContext context;
  private final Deliveries deliveries;
  private final Subscriptions subscriptions;
  private final Sends sends;
  private final Transactions transactions;

  public Session(SessionContext context) {
    this.context = context;
    this.deliveries = new Deliveries(context);
    this.subscriptions = new Subscriptions(context, deliveries);
    this.sends = new Sends(context, subscriptions);
    this.transactions = new Transactions(context);
  }

  /** Throws a {@link GatewayException} if the frame is invalid. It then has no effect. */
  public Step execute(Frame frame) {
    return switch (frame.command()) {
      case SEND -> transactions.runOrAdd(frame, sends.prepare(frame));
      case ACK, NACK -> transactions.runOrAdd(frame, deliveries.prepareSettlement(frame));
      case SUBSCRIBE -> Step.blocking(subscriptions.subscribe(frame));
      case UNSUBSCRIBE -> Step.blocking(subscriptions.unsubscribe(frame));
      case BEGIN -> transactions.begin(frame);
      case COMMIT -> transactions.commit(frame);
      case ABORT -> transactions.abort(frame);
      case CONNECT, STOMP -> throw Rejections.invalid("the client is already connected");
      default -> throw Rejections.invalid("a client must not send " + frame.command());
    };
  }

  /** The client has read earlier messages. */
  public void resume() {
    subscriptions.resume();
  }

  public long heapBytes() {
    return deliveries.heapBytes() + transactions.heapBytes() + subscriptions.heapBytes();
  }

  /** Discards open transactions, and requeues unacknowledged messages. Never fails. */
  public CompletableFuture<Void> close() {
    context.output().stopDeliveries();
    subscriptions.forget();
    transactions.clear();
    return context.gateway().close();
  }
}
