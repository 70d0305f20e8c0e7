package dev.funes.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Reads the arguments of queues, exchanges and consumers. An argument that starts with {@code x-}
 * takes effect, is known not to affect delivery, or is rejected. Others are the application's own.
 */
public final class DeclarationArguments {
  public static final String ALTERNATE_EXCHANGE = "alternate-exchange";
  public static final String MESSAGE_TTL = "x-message-ttl";
  public static final String MAX_LENGTH = "x-max-length";
  public static final String EXPIRES = "x-expires";
  public static final String DELIVERY_LIMIT = "x-delivery-limit";
  public static final String CONSUMER_TIMEOUT = "x-consumer-timeout";
  public static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";
  public static final String DEAD_LETTER_ROUTING_KEY = "x-dead-letter-routing-key";
  public static final String SINGLE_ACTIVE_CONSUMER = "x-single-active-consumer";

  /** These only choose how RabbitMQ stores and replicates a queue. */
  private static final Set<String> STORAGE =
      Set.of(
          "x-dead-letter-strategy",
          "x-ha-policy",
          "x-max-in-memory-bytes",
          "x-max-in-memory-length",
          "x-queue-leader-locator",
          "x-queue-master-locator",
          "x-queue-mode",
          "x-queue-version",
          "x-quorum-initial-group-size",
          "x-quorum-target-group-size");

  private final Map<String, Object> unread;
  private final String subject;

  /**
   * Takes ownership of the table, in which integers are of type Long. The methods throw INVALID.
   *
   * @param subject such as {@code queue 'orders' in vhost '/'}
   */
  public DeclarationArguments(Map<String, Object> table, String subject) {
    this.unread = table;
    this.subject = subject;
  }

  public QueueArguments ofQueue() {
    allowOnly("x-queue-type", "classic", "quorum");
    allowOnly("x-overflow", "drop-head");
    OptionalLong redeliveries = number(DELIVERY_LIMIT, -1, Integer.MAX_VALUE - 1);
    QueueArguments queue =
        new QueueArguments(
            number(MESSAGE_TTL, 0, Long.MAX_VALUE),
            number(MAX_LENGTH, 0, Long.MAX_VALUE),
            number(EXPIRES, 1, Long.MAX_VALUE),
            redeliveries.stream().filter(limit -> limit >= 0).map(limit -> limit + 1).findAny(),
            number(CONSUMER_TIMEOUT, 100, Duration.ofHours(12).toMillis()),
            string(DEAD_LETTER_EXCHANGE),
            string(DEAD_LETTER_ROUTING_KEY),
            flag(SINGLE_ACTIVE_CONSUMER));
    if (queue.deadLetterRoutingKey().isPresent() && queue.deadLetterExchange().isEmpty()) {
      throw invalid(DEAD_LETTER_ROUTING_KEY, "it requires " + DEAD_LETTER_EXCHANGE);
    }
    if (queue.ttlMillis().orElse(1) == 0) {
      // RabbitMQ hands such a message to a waiting consumer. Here every message would expire.
      throw invalid(MESSAGE_TTL, "Funes does not support the value '0'");
    }
    rejectAllBut(STORAGE);
    return queue;
  }

  /** Returns the alternate exchange. */
  public Optional<String> ofExchange() {
    rejectAllBut(Set.of());
    return string(ALTERNATE_EXCHANGE);
  }

  /** Returns this, because a consumer has no arguments that take effect. */
  public DeclarationArguments checkConsumer() {
    allowOnly("x-priority", "0");
    rejectAllBut(Set.of("x-cancel-on-ha-failover"));
    return this;
  }

  private OptionalLong number(String name, long min, long max) {
    Object field = unread.remove(name);
    if (field == null) {
      return OptionalLong.empty();
    }
    if (!(field instanceof Long number) || number < min || number > max) {
      String range = max == Long.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max;
      throw invalid(name, "expected an integer " + range);
    }
    return OptionalLong.of(number);
  }

  private Optional<String> string(String name) {
    Object field = unread.remove(name);
    if (field != null
        && !(field instanceof String text
            && text.getBytes(UTF_8).length <= GatewayLimits.NAME_BYTES_MAX)) {
      throw invalid(
          name, "expected a string of at most " + GatewayLimits.NAME_BYTES_MAX + " bytes");
    }
    return Optional.ofNullable(field).map(Object::toString);
  }

  private boolean flag(String name) {
    Object field = unread.remove(name);
    if (field != null && !(field instanceof Boolean)) {
      throw invalid(name, "expected a boolean");
    }
    return Objects.equals(field, true);
  }

  private void allowOnly(String name, String... values) {
    Object field = unread.remove(name);
    if (field != null && !List.of(values).contains(field.toString())) {
      String value = GatewayException.shown(field.toString());
      throw invalid(name, "Funes does not support the value '" + value + "'");
    }
  }

  private void rejectAllBut(Set<String> harmless) {
    for (String name : unread.keySet()) {
      if (name.startsWith("x-") && !harmless.contains(name)) {
        throw invalid(GatewayException.shown(name), "Funes does not support this argument");
      }
    }
  }

  private GatewayException invalid(String name, String reason) {
    return new GatewayException(
        GatewayException.Kind.INVALID,
        "invalid arg '%s' for %s: %s".formatted(name, subject, reason));
  }
}
