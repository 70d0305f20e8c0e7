package dev.funes.amqp.v1;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.amqp.v1.jms.DestinationKind;
import dev.funes.amqp.v1.jms.JmsDestination;
import dev.funes.amqp.v1.jms.OlderAddresses;
import dev.funes.amqp.v1.jms.TransactionCoordinator;
import dev.funes.amqp.v1.link.AttachedLink;
import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.LinkTarget;
import dev.funes.amqp.v1.link.ReceivingLink;
import dev.funes.amqp.v1.link.SessionContext;
import dev.funes.gateway.QueueArguments;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.messaging.Terminus;
import org.apache.qpid.protonj2.types.transactions.Coordinator;

/** Resolves the links on which the client of one connection sends. */
final class Targets {
  private final ConnectionContext connection;

  Targets(ConnectionContext connection) {
    this.connection = connection;
  }

  /** Sets the link's target. An exception or a failed result refuses the link. */
  CompletableFuture<AttachedLink> attach(SessionContext session, Receiver receiver) {
    return resolve(receiver)
        .thenApplyAsync(target -> new ReceivingLink(session, receiver, target), connection.loop());
  }

  private CompletableFuture<LinkTarget> resolve(Receiver receiver) {
    Terminus requested = receiver.getRemoteTarget();
    if (requested instanceof Coordinator) {
      return completedFuture(new TransactionCoordinator(connection, receiver));
    }
    Target target = requested == null ? new Target() : ((Target) requested).copy();
    receiver.setTarget(target);
    DestinationKind kind = DestinationKind.of(target.getCapabilities());
    if (target.isDynamic() && kind == DestinationKind.TEMPORARY_TOPIC) {
      target.setAddress(JmsDestination.newTemporaryTopic());
    } else if (target.isDynamic()) {
      QueueArguments arguments =
          kind == DestinationKind.TEMPORARY_QUEUE
              ? JmsDestination.exclusiveArguments()
              : QueueArguments.NONE;
      return DynamicQueue.create(connection, arguments, target.getDynamicNodeProperties())
          .thenApply(queue -> {
            target.setAddress(queue.address().toString());
            return new PublishTarget(
                connection, JmsDestination.of(target.getAddress(), kind), queue::delete);
          });
    }
    JmsDestination to =
        target.getAddress() == null ? null : JmsDestination.of(target.getAddress(), kind);
    var publisher = new PublishTarget(connection, to, () -> ConnectionContext.DONE);
    if (to != null && OlderAddresses.routesBySubject(target.getAddress())) {
      return completedFuture(publisher.routingBySubject());
    }
    return to == null
        ? completedFuture(publisher)
        : to.preparePublish(connection).thenApply(_ -> publisher);
  }
}
