package dev.funes.gateway;

import dev.funes.proto.v1.ExchangeType;
import java.util.Optional;

/**
 * What a client declares about an exchange.
 *
 * @param autoDelete true if the exchange is deleted when its last binding is
 * @param internal true if only other exchanges may publish to it
 * @param alternateExchange receives the messages that no binding matches
 */
public record ExchangeSpec(
    String name,
    ExchangeType type,
    boolean durable,
    boolean autoDelete,
    boolean internal,
    Optional<String> alternateExchange) {}
