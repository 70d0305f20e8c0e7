package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.funes.broker.PrintableText;

/** The limits on what clients declare and publish. */
public final class GatewayLimits {
  /** Of a virtual host, exchange, queue or routing key, in UTF-8. */
  public static final int NAME_BYTES_MAX = 255;

  /** Of a routing key or a pattern of the exchange that sessions use, in UTF-8. */
  public static final int TOPIC_BYTES_MAX = 1_024;

  public static final int EXCHANGES_MAX = 5_000;
  public static final int BINDINGS_MAX = 50_000;
  public static final int EXCHANGE_BINDINGS_MAX = 10_000;

  /** Of the names and values of a binding's arguments together. */
  public static final int BINDING_ARGUMENTS_BYTES_MAX = 4_096;

  /** The stored queues that one message may be routed to, besides exclusive ones. */
  public static final int COPIES_MAX = 1_000;

  /** The routing keys of one message. */
  public static final int ROUTING_KEYS_MAX = 100;

  /** The exclusive queues of one connection. */
  public static final int EXCLUSIVE_QUEUES_MAX = 1_000;

  /** Of the names and values of an exchange's or a subscriber's attributes together. */
  public static final int ATTRIBUTES_BYTES_MAX = 32 << 10;

  /** The subscribers of an exchange that have a filter policy. */
  public static final int EXCHANGE_POLICIES_MAX = 200;

  /** The subscribers that are URLs, in the cluster and of one exchange. */
  public static final int URLS_MAX = 500;

  public static final int EXCHANGE_URLS_MAX = 100;

  private GatewayLimits() {}

  /** Throws LIMIT if the count exceeds the limit. */
  public static void require(String what, long count, long limit) {
    if (count > limit) {
      throw new GatewayException(
          GatewayException.Kind.LIMIT, "%s must not exceed %d".formatted(what, limit));
    }
  }

  public static void requireKey(String what, String key) {
    requireKey(what, key, "");
  }

  /** Throws LIMIT if the routing key or pattern is too long for the exchange. */
  public static void requireKey(String what, String key, String exchange) {
    if (key.length() > NAME_BYTES_MAX / 3) { // A char takes at most three bytes.
      require(
          "the bytes of " + what,
          key.getBytes(UTF_8).length,
          exchange.equals(TopicSession.EXCHANGE) ? TOPIC_BYTES_MAX : NAME_BYTES_MAX);
    }
  }

  /** Names appear in logs and terminals, so they must also be printable. */
  public static void requireName(String what, String name) {
    requireKey(what, name);
    if (!name.codePoints().allMatch(PrintableText::isPrintable)) {
      throw new GatewayException(
          GatewayException.Kind.INVALID,
          "%s must be UTF-8 without control characters, was '%s'"
              .formatted(what, GatewayException.shown(name)));
    }
  }
}
