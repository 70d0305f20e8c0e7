package dev.funes.stomp.message;

import dev.funes.gateway.GatewayLimits;
import dev.funes.gateway.Message;
import dev.funes.gateway.TopicAddress;
import dev.funes.gateway.TopicSession;
import dev.funes.stomp.frame.StompRejections;
import java.util.Optional;

/**
 * A destination in RabbitMQ's syntax.
 *
 * @param exchange empty for a queue
 * @param key the routing key, the pattern, or the name of the queue
 */
public record StompDestination(Type type, String exchange, String key) {
  /** The forms of a destination. */
  public enum Type {
    /** A queue that is created on first use. */
    QUEUE("/queue/"),
    EXISTING_QUEUE("/amq/queue/"),
    TOPIC("/topic/"),
    EXCHANGE("/exchange/"),
    /** A queue of one connection, which only a {@code reply-to} header can name. */
    TEMP_QUEUE("/temp-queue/"),
    /** What the receiver of a request sees in {@code reply-to}. */
    REPLY_QUEUE("/reply-queue/");

    private final String prefix;

    Type(String prefix) {
      this.prefix = prefix;
    }
  }

  /** Throws INVALID if the text is no destination. */
  public static StompDestination parse(String text) {
    return find(text)
        .orElseThrow(() ->
            StompRejections.invalid(
                "the destination %s must be /queue/NAME, /topic/KEY, /exchange/NAME/KEY, /amq/queue/NAME or /reply-queue/NAME"
                    .formatted(StompRejections.quoted(text))));
  }

  public static Optional<StompDestination> find(String text) {
    for (Type type : Type.values()) {
      if (text.startsWith(type.prefix) && text.length() > type.prefix.length()) {
        return Optional.of(of(type, text.substring(type.prefix.length())));
      }
    }
    return Optional.empty();
  }

  private static StompDestination of(Type type, String path) {
    String[] parts = type == Type.EXCHANGE ? path.split("/", 2) : new String[] {"", path};
    String exchange = type == Type.TOPIC ? TopicSession.EXCHANGE : decode(parts[0]);
    String key = parts.length == 2 ? decode(parts[1]) : "";
    if (type == Type.EXCHANGE && exchange.isEmpty()) {
      throw StompRejections.invalid(
          "a destination that starts with /exchange/ must name an exchange");
    }
    GatewayLimits.requireKey("the name in a destination", exchange);
    GatewayLimits.requireKey("the name in a destination", key, exchange);
    return new StompDestination(type, exchange, key);
  }

  /** Returns the destination that a message was sent to. */
  public static StompDestination of(Message message, String queue) {
    return message.exchange().isEmpty()
        ? new StompDestination(Type.QUEUE, "", queue)
        : new StompDestination(
            message.exchange().equals(TopicSession.EXCHANGE) ? Type.TOPIC : Type.EXCHANGE,
            message.exchange(),
            message.routingKey());
  }

  /** Returns the destination that reaches a reply address of any protocol. */
  static StompDestination ofReplyAddress(String address) {
    String topicKey = TopicAddress.routingKey(address);
    return topicKey != null
        ? new StompDestination(Type.TOPIC, TopicSession.EXCHANGE, topicKey)
        : new StompDestination(Type.REPLY_QUEUE, "", address);
  }

  /** Returns the key with which other protocols reach it through the default exchange. */
  String replyAddress() {
    return switch (type) {
      case TOPIC -> TopicAddress.of(key);
      case EXCHANGE -> text();
      default -> key;
    };
  }

  public String text() {
    return type.prefix
        + (type == Type.EXCHANGE ? exchange.replace("/", "%2F") + (key.isEmpty() ? "" : "/") : "")
        + key;
  }

  private static String decode(String text) {
    return text.replace("%2F", "/");
  }
}
