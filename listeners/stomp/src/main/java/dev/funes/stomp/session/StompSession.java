package dev.funes.stomp.session;

import dev.funes.gateway.GatewayCaller;
import dev.funes.gateway.GatewayException;
import dev.funes.stomp.frame.ClientFrame;
import dev.funes.stomp.frame.StompRejections;
import io.netty.handler.codec.stomp.StompCommand;
import java.util.concurrent.CompletableFuture;

/** Executes the frames of a connected client. Only the event loop calls it. */
public final class StompSession {
  private final SessionContext context;
  private final StompDeliveries deliveries;
  private final StompSubscriptions subscriptions;
  private final StompSends sends;
  private final StompTransactions transactions;

  public StompSession(SessionContext context, GatewayCaller caller) {
    this.context = context;
    this.deliveries = new StompDeliveries(context);
    this.subscriptions = new StompSubscriptions(context, deliveries, caller);
    this.sends = new StompSends(context, subscriptions);
    this.transactions = new StompTransactions(context, this::prepare);
  }

  /** Throws a {@link GatewayException} if the frame is invalid. It then has no effect. */
  public FrameProgress execute(ClientFrame frame) {
    return switch (frame.command()) {
      case SEND, ACK, NACK -> transactions.runOrAdd(frame);
      case SUBSCRIBE -> FrameProgress.blocking(subscriptions.subscribe(frame));
      case UNSUBSCRIBE -> FrameProgress.blocking(subscriptions.unsubscribe(frame));
      case BEGIN -> transactions.begin(frame);
      case COMMIT -> transactions.commit(frame);
      case ABORT -> transactions.abort(frame);
      case CONNECT, STOMP -> throw StompRejections.invalid("the client is already connected");
      default -> throw StompRejections.invalid("a client must not send " + frame.command());
    };
  }

  private FrameAction prepare(ClientFrame frame) {
    return frame.command() == StompCommand.SEND
        ? sends.prepare(frame)
        : deliveries.prepareSettlement(frame);
  }

  /** The client has read earlier messages. */
  public void resume() {
    subscriptions.resume();
  }

  /** Call this once a second. */
  public void tick() {
    subscriptions.tick();
    deliveries
        .held
        .timedOut()
        .map(reason -> new GatewayException(GatewayException.Kind.LIMIT, reason))
        .ifPresent(context.fail());
  }

  public long heapBytes() {
    return deliveries.heapBytes() + transactions.heapBytes() + subscriptions.heapBytes();
  }

  /** Discards open transactions, and requeues unacknowledged messages. Never fails. */
  public CompletableFuture<Void> close() {
    context.output().stopDeliveries();
    subscriptions.close();
    transactions.clear();
    // First, so that a commit is rolled back instead of missing its acknowledgements.
    CompletableFuture<Void> closed = context.gateway().close();
    deliveries.clear();
    return closed;
  }
}
