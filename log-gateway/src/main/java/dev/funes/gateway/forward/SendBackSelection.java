package dev.funes.gateway.forward;

import dev.funes.broker.DeathHistory;
import dev.funes.broker.exchange.DeadLetterRoutes;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.Message;
import dev.funes.proto.v1.Author;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Queue;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.SendBackRequest;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides which messages of a queue a request sends back, and to which queue. Not thread-safe. */
final class SendBackSelection {
  private final ForwardContext node;
  private final Queue queue;
  private final SendBackRequest request;
  private final Author author;
  private final DeadLetterRoutes routes;
  private final Set<QueuePosition> positions;

  /** The request has the stored name of its source. */
  SendBackSelection(ForwardContext node, Queue queue, SendBackRequest request, Author author) {
    this.node = node;
    this.queue = queue;
    this.request = request;
    this.author = author;
    this.routes =
        new DeadLetterRoutes(node.broker().catalog().current(), node.broker().queueLookup(), queue);
    this.positions = Set.copyOf(request.getPositionsList());
  }

  /** True if the request lists positions, and no more than this many. */
  boolean isExhaustedBy(long count) {
    return !positions.isEmpty() && count == positions.size();
  }

  /**
   * Returns null if the message is not selected.
   *
   * @throws GatewayException if it is selected but cannot be sent back
   */
  @Nullable Queue destination(Delivery delivery) {
    var position =
        QueuePosition.newBuilder()
            .setPartition(delivery.getReceipt().getPartition())
            .setOffset(delivery.getReceipt().getOffset())
            .build();
    DeathHistory history = DeathHistory.of(Message.of(delivery.getRecord(), "").headers());
    if (history.deaths().isEmpty() || (!positions.isEmpty() && !positions.contains(position))) {
      return null;
    }
    DeathHistory.Origin origin = history.origin();
    String name =
        origin != null
            ? origin.queue()
            : ResourceNames.givenQueue(
                DeclaredQueue.of(queue).virtualHost(), history.deaths().getFirst().queue());
    return request.getSource().isEmpty() || request.getSource().equals(name) ? checked(name) : null;
  }

  private Queue checked(String name) {
    Queue source = node.broker().queueLookup().byName(name);
    // Any writer can forge a history, so it must not choose the destination alone.
    if (source == null
        || source.getInternal()
        || (request.getSource().isEmpty() && !routes.isSource(source))) {
      throw refusal(
          name,
          "does not exist or does not forward to this queue; if it exists, name it as the source");
    }
    node.dispatcher().authors().requireWrite(author, source.getTopic());
    if (ResourceNames.isReserved(source.getTopic()) || source.getTopicId() == queue.getTopicId()) {
      throw refusal(name, "reads an exchange, an internal topic or the topic of this queue");
    }
    boolean isShared =
        !source.getOwnsTopic()
            || node.broker().queueLookup().ofTopic(source.getTopicId()).size() > 1;
    if (isShared && !request.getAllowSharedTopic()) {
      throw refusal(
          name,
          "shares its topic, whose other readers would get the message again; allow a shared topic to accept that");
    }
    return source;
  }

  private static GatewayException refusal(String source, String reason) {
    return new GatewayException(GatewayException.Kind.INVALID, "queue " + source + " " + reason);
  }
}
