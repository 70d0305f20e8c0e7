package dev.funes.gateway;

import dev.funes.proto.v1.ExchangeType;
import java.util.Optional;

/**
 * What a client declares about an exchange.
 *
 * @param autoDelete true if the exchange is deleted when its last binding is
 * @param internal true if only other exchanges may publish to it
 * @param alternateExchange receives the messages that no binding matches
 * @param delayed true if it was declared as {@code x-delayed-message}
 * @param hashHeader what a consistent hash uses instead of the routing key; likewise the property
 * @param otherArguments the declared arguments that have no effect
 */
public record ExchangeSpec(
    String name,
    ExchangeType type,
    boolean durable,
    boolean autoDelete,
    boolean internal,
    Optional<String> alternateExchange,
    boolean delayed,
    Optional<String> hashHeader,
    Optional<String> hashProperty,
    ArgumentTable otherArguments) {

  /** Describes an exchange of one of the standard types. */
  public ExchangeSpec(
      String name,
      ExchangeType type,
      boolean durable,
      boolean autoDelete,
      boolean internal,
      Optional<String> alternateExchange) {
    this(
        name,
        type,
        durable,
        autoDelete,
        internal,
        alternateExchange,
        false,
        Optional.empty(),
        Optional.empty(),
        ArgumentTable.EMPTY);
  }
}
