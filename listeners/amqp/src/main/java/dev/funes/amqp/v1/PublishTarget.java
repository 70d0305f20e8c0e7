package dev.funes.amqp.v1;

import dev.funes.amqp.channel.AmqpMeters;
import dev.funes.amqp.v1.jms.DestinationKind;
import dev.funes.amqp.v1.jms.JmsDestination;
import dev.funes.amqp.v1.jms.OlderAddresses;
import dev.funes.amqp.v1.link.Amqp10Exception;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.LinkTarget;
import dev.funes.amqp.v1.link.OpenTransactions;
import dev.funes.amqp.v1.message.InboundMessage;
import dev.funes.concurrent.Futures;
import dev.funes.gateway.GatewayException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/** Publishes the messages of a link to its address, or each message to its own. */
final class PublishTarget implements LinkTarget {
  private final ConnectionContext connection;
  private final @Nullable JmsDestination address;
  private final Supplier<CompletableFuture<?>> onClose;
  private boolean routesBySubject;
  private CompletableFuture<?> ready = ConnectionContext.DONE;

  PublishTarget(
      ConnectionContext connection,
      @Nullable JmsDestination address,
      Supplier<CompletableFuture<?>> onClose) {
    this.connection = connection;
    this.address = address;
    this.onClose = onClose;
  }

  PublishTarget routingBySubject() {
    routesBySubject = true;
    return this;
  }

  @Override
  public CompletableFuture<DeliveryState> accept(byte[] payload, @Nullable DeliveryState sent) {

    InboundMessage inbound = InboundMessage.decode(payload);
    checkUser(inbound.userId());
    JmsDestination to = address == null ? addressOf(inbound) : address;
    if (routesBySubject) {
      to = to.withKey(Objects.requireNonNullElse(inbound.subject(), ""));
    }
    var publication = to.publication(connection.clock().millis());
    CompletableFuture<Void> prepared =
        address == null && to.isCreatedOnUse()
            ? to.preparePublish(connection)
            : ConnectionContext.DONE;

    if (sent instanceof TransactionalState) {
      ready = Futures.ended(prepared);
      connection
          .transactions()
          .of(sent)
          .orElseThrow(OpenTransactions::unknown)
          .add(publication, inbound, payload);
      return prepared.thenApply(_ -> Accepted.getInstance());
    }
    boolean startsNow = prepared.isDone();
    CompletableFuture<Boolean> routed =
        prepared.thenCompose(_ -> publication.publish(connection, connection.gateway(), inbound));
    ready = startsNow ? ConnectionContext.DONE : Futures.ended(routed);
    return routed.thenApply(this::outcome);
  }

  /** No message may overtake one whose queue is being created. */
  @Override
  public CompletableFuture<?> ready() {
    return ready;
  }

  @Override
  public CompletableFuture<?> check() {
    return address == null || routesBySubject
        ? ConnectionContext.DONE
        : connection.gateway().checkPublish(address.node().exchange(), address.node().routingKey());
  }

  @Override
  public CompletableFuture<?> close() {
    return onClose.get();
  }

  private DeliveryState outcome(boolean routed) {

    if (routed) {
      return Accepted.getInstance();
    }
    connection.meters().count(AmqpMeters.Event.RETURNED, 1);
    return Released.getInstance();
  }

  private JmsDestination addressOf(InboundMessage message) {
    String to = message.to();
    if (to == null) {
      throw new Amqp10Exception(
          AmqpError.PRECONDITION_FAILED,
          "a message needs the property 'to' if its link has no target address");
    }
    JmsDestination named = JmsDestination.of(to, DestinationKind.of(message));
    return OlderAddresses.routesBySubject(to)
        ? named.withKey(Objects.requireNonNullElse(message.subject(), ""))
        : named;
  }

  private void checkUser(@Nullable String claimed) {
    if (claimed != null && !claimed.isEmpty() && !connection.userIds().test(claimed)) {
      throw new Amqp10Exception(
          AmqpError.UNAUTHORIZED_ACCESS,
          "user_id property set to '%s' but authenticated user was '%s'"
              .formatted(GatewayException.shown(claimed), connection.user()));
    }
  }
}
