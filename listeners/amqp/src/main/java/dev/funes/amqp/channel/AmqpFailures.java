package dev.funes.amqp.channel;

import dev.funes.amqp.wire.AmqpException;
import dev.funes.amqp.wire.ReplyCode;
import dev.funes.broker.BrokerErrors;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.GatewayException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Maps the failures of the gateway to RabbitMQ's reply codes. */
public final class AmqpFailures {
  private AmqpFailures() {}

  public static AmqpException of(Throwable failure) {
    if (BrokerErrors.unwrap(failure) instanceof AmqpException known) {
      return known;
    }
    GatewayException cause = GatewayException.from(failure);
    ReplyCode code =
        switch (cause.kind()) {
          case NOT_FOUND -> ReplyCode.NOT_FOUND;
          case LOCKED -> ReplyCode.RESOURCE_LOCKED;
          case INEQUIVALENT, IN_USE, NOT_EMPTY, INVALID, LIMIT, FULL ->
              ReplyCode.PRECONDITION_FAILED;
          case ACCESS_DENIED -> ReplyCode.ACCESS_REFUSED;
          case UNAUTHENTICATED -> ReplyCode.CONNECTION_FORCED;
          case UNSUPPORTED -> ReplyCode.NOT_IMPLEMENTED;
          // Clients recover from a closed connection by themselves, but not from a closed channel.
          case UNAVAILABLE, INTERNAL -> ReplyCode.INTERNAL_ERROR;
        };
    return code.error(cause.getMessage());
  }

  /** Also explains an inequivalent declaration of the subject in the terms of AMQP. */
  static <T> CompletableFuture<T> ofDeclaration(CompletableFuture<T> declaration, String subject) {
    return declaration.exceptionally(failure -> {
      GatewayException cause = GatewayException.from(failure);
      throw cause
          .difference()
          .map(each -> ReplyCode.PRECONDITION_FAILED.error(inequivalent(each, subject)))
          .orElse(of(cause));
    });
  }

  public static String inequivalent(GatewayException.Difference difference, String subject) {
    String argument =
        switch (difference.setting()) {
          case TYPE -> "type";
          case QUEUE_TYPE -> DeclarationArguments.QUEUE_TYPE;
          case AGE_MAX -> DeclarationArguments.MAX_AGE;
          case SEGMENT_BYTES -> DeclarationArguments.SEGMENT_BYTES;
          case DURABLE -> "durable";
          case AUTO_DELETE -> "auto_delete";
          case INTERNAL -> "internal";
          case ALTERNATE_EXCHANGE -> DeclarationArguments.ALTERNATE_EXCHANGE;
          case MESSAGE_TTL -> DeclarationArguments.MESSAGE_TTL;
          case LENGTH_MAX -> DeclarationArguments.MAX_LENGTH;
          case EXPIRES -> DeclarationArguments.EXPIRES;
          case DELIVERIES_MAX -> DeclarationArguments.DELIVERY_LIMIT;
          case LEASE -> DeclarationArguments.CONSUMER_TIMEOUT;
          case DEAD_LETTER_EXCHANGE -> DeclarationArguments.DEAD_LETTER_EXCHANGE;
          case DEAD_LETTER_ROUTING_KEY -> DeclarationArguments.DEAD_LETTER_ROUTING_KEY;
          case SINGLE_ACTIVE_CONSUMER -> DeclarationArguments.SINGLE_ACTIVE_CONSUMER;
          case LENGTH_BYTES_MAX -> DeclarationArguments.MAX_LENGTH_BYTES;
          case OVERFLOW -> DeclarationArguments.OVERFLOW;
          case PRIORITY_MAX -> DeclarationArguments.MAX_PRIORITY;
          case FAIR -> DeclarationArguments.FAIR;
        };
    return "inequivalent arg '%s' for %s: received %s but current is %s"
        .formatted(
            argument,
            subject,
            shown(argument, difference.received()),
            shown(argument, difference.current()));
  }

  /** The gateway counts deliveries, and {@code x-delivery-limit} counts redeliveries. */
  private static String shown(String argument, Optional<String> value) {
    return value
        .map(text ->
            argument.equals(DeclarationArguments.DELIVERY_LIMIT) && text.matches("\\d{1,18}")
                ? Long.toString(Long.parseLong(text) - 1)
                : text)
        .map(text -> "'" + text + "'")
        .orElse("none");
  }
}
