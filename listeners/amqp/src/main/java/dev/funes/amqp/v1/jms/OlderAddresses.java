package dev.funes.amqp.v1.jms;

import dev.funes.amqp.v1.link.NodeAddress;
import dev.funes.gateway.TopicSession;
import java.util.Arrays;
import java.util.Optional;

/** The addresses of RabbitMQ 3, which RabbitMQ 4 still accepts. */
public final class OlderAddresses {
  private OlderAddresses() {}

  /** True for a target whose messages have their routing key in {@code subject}. */
  public static boolean routesBySubject(String address) {
    return address.equals("/queue")
        || (address.startsWith("/exchange/") && address.split("/", -1).length == 3);
  }

  /** True for a source that gets a queue of its own. */
  public static boolean isSubscription(String address) {
    return address.startsWith("/topic/") || address.startsWith("/exchange/");
  }

  static boolean createsQueue(String address) {
    return address.startsWith("/queue/");
  }

  /** Empty for another format. */
  static Optional<NodeAddress> parse(String address) {
    if (!address.startsWith("/")) {
      return Optional.empty();
    }
    String[] parts =
        Arrays.stream(address.split("/", -1))
            .map(part -> part.replace("%2F", "/"))
            .toArray(String[]::new);
    return Optional.ofNullable(
        switch (parts[1] + "/" + (parts.length - 2)) {
          case "queue/0" -> NodeAddress.ofQueue("");
          case "queue/1" -> parts[2].isEmpty() ? null : NodeAddress.ofQueue(parts[2]);
          case "amq/2" -> parts[2].equals("queue") ? NodeAddress.ofQueue(parts[3]) : null;
          case "topic/1" -> new NodeAddress(TopicSession.EXCHANGE, parts[2]);
          case "exchange/1" -> new NodeAddress(parts[2], "");
          case "exchange/2" -> new NodeAddress(parts[2], parts[3]);
          default -> null;
        });
  }
}
