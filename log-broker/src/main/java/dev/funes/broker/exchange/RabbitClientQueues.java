package dev.funes.broker.exchange;

import java.util.List;

/**
 * Recognizes the queues in which RabbitMQ keeps the messages of one client. In Funes, that client
 * would never read a queue of this name.
 */
public final class RabbitClientQueues {
  private static final List<String> PREFIXES =
      List.of("mqtt-subscription-", "mqtt-will-", "stomp-subscription-", "amq.gen-");

  private RabbitClientQueues() {}

  public static boolean contains(String name) {
    return PREFIXES.stream().anyMatch(name::startsWith);
  }
}
