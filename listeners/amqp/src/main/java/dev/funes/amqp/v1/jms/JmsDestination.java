package dev.funes.amqp.v1.jms;

import dev.funes.amqp.v1.link.ConnectionContext;
import dev.funes.amqp.v1.link.NodeAddress;
import dev.funes.amqp.v1.link.Publication;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.QueueArguments;
import dev.funes.gateway.QueueSpec;
import dev.funes.gateway.TopicSession;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * An address together with its kind. A bare name is a routing key of {@code amq.topic} if it is a
 * topic, and is created on first use if it is a queue.
 *
 * @param isReply true for the temporary queue of a requester, whose departure must not fail a JMS
 *     responder
 */
public record JmsDestination(
    NodeAddress node, boolean isTopic, boolean isCreatedOnUse, boolean isReply) {
  /** The queues that the server names, including direct replies. */
  private static final String GENERATED_PREFIX = "amq.";

  private static final long PRIORITY_MAX = 9;

  public static JmsDestination of(String address, DestinationKind kind) {
    NodeAddress node = OlderAddresses.parse(address).orElseGet(() -> NodeAddress.parse(address));
    boolean isBare = !address.startsWith("/");
    // A client takes a reply address of another protocol for a topic if the request came from one.
    if ((kind == DestinationKind.TOPIC || kind == DestinationKind.TEMPORARY_TOPIC)
        && (isBare || !node.isQueue())) {
      return new JmsDestination(
          isBare ? new NodeAddress(TopicSession.EXCHANGE, address) : node, true, false, false);
    }
    boolean isTemporary =
        node.isQueue()
            && (kind == DestinationKind.TEMPORARY_QUEUE
                || node.routingKey().startsWith(GENERATED_PREFIX));
    return new JmsDestination(
        node,
        false,
        (isBare || OlderAddresses.createsQueue(address)) && !isTemporary,
        isTemporary && kind != DestinationKind.UNSPECIFIED);
  }

  public JmsDestination withKey(String routingKey) {
    return new JmsDestination(
        new NodeAddress(node.exchange(), routingKey), isTopic, isCreatedOnUse, isReply);
  }

  /** Describes a message that is sent here at this time. */
  public Publication publication(long sentMillis) {
    return new Publication(node, isTopic, isReply, sentMillis);
  }

  /** A temporary topic is only a name. Its subscriptions end with their consumers. */
  public static String newTemporaryTopic() {
    return "jms-temporary." + UUID.randomUUID();
  }

  /** Fails unless the destination exists or can be created, and the client may publish to it. */
  public CompletableFuture<Void> preparePublish(ConnectionContext connection) {
    return use(connection, () -> publication(0).check(connection.gateway()));
  }

  /** Runs an operation, and again after creating the queue if that was missing. */
  public <T> CompletableFuture<T> use(
      ConnectionContext connection, Supplier<CompletableFuture<T>> operation) {
    return operation
        .get()
        .exceptionallyCompose(failure ->
            isCreatedOnUse
                    && GatewayException.from(failure).kind() == GatewayException.Kind.NOT_FOUND
                ? connection
                    .gateway()
                    .declareQueue(storedQueue(node.routingKey(), true, Map.of()))
                    .thenCompose(_ -> operation.get())
                : CompletableFuture.failedFuture(failure));
  }

  /** Returns the arguments of a subscriber's exclusive queue, or of a temporary queue. */
  public static QueueArguments exclusiveArguments() {
    return new DeclarationArguments(
            new HashMap<>(Map.of(DeclarationArguments.JMS_DELIVERY_LIMIT, true)), "a JMS queue")
        .ofQueue();
  }

  /**
   * Describes a queue with the priorities, groups and dead letters of JMS. Unless it is durable, it
   * ends with its consumers.
   */
  static QueueSpec storedQueue(String name, boolean durable, Map<String, Object> arguments) {
    Map<String, Object> all = new LinkedHashMap<>(arguments);
    all.put(DeclarationArguments.MAX_PRIORITY, PRIORITY_MAX);
    all.put(DeclarationArguments.JMS_GROUPS, true);
    all.put(DeclarationArguments.JMS_STICKY_GROUPS, true);
    all.put(DeclarationArguments.JMS_DEAD_LETTERS, true);
    return new QueueSpec(
        name, durable, false, !durable, new DeclarationArguments(all, "a JMS queue").ofQueue());
  }
}
