package dev.funes.amqp.channel;

import dev.funes.amqp.message.FieldText;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.cluster.QueueTimeLimits;
import dev.funes.gateway.ConsumerOptions;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.StreamOffset;
import dev.funes.gateway.StreamOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads the argument tables of queues, exchanges, bindings and consumers. */
final class AmqpArguments {
  private AmqpArguments() {}

  /** Throws an {@code AmqpException} if the reader rejects an argument. */
  static <T> T read(
      Map<String, FieldValue> table, String subject, Function<DeclarationArguments, T> reader) {
    try {
      return reader.apply(AmqpDeclarations.arguments(table, subject));
    } catch (GatewayException e) {
      throw AmqpFailures.of(e);
    }
  }

  /**
   * Like {@link #read}. An offset of the type timestamp is a time, and any other integer a
   * position.
   */
  static ConsumerOptions consumer(
      Map<String, FieldValue> table, String subject, boolean exclusive) {
    Map<String, Object> values = values(table);
    FieldValue offset = table.get(StreamOptions.OFFSET);
    if (offset != null && offset.type() == 'T') {
      values.put(StreamOptions.OFFSET, StreamOffset.timestamp(offset.asLong()));
    }
    try {
      return new DeclarationArguments(values, subject).ofConsumer(exclusive);
    } catch (GatewayException e) {
      throw AmqpFailures.of(e);
    }
  }

  /** Returns a consumer's own timeout, or 0 if it has no valid one. */
  static long consumerTimeoutMillis(Map<String, FieldValue> table) {
    return values(table).get(DeclarationArguments.CONSUMER_TIMEOUT) instanceof Long millis
        ? Math.clamp(millis, 0, QueueTimeLimits.LEASE_MILLIS_MAX)
        : 0;
  }

  /** Returns the fields that are not void, with the types of JSON. */
  static Map<String, Object> values(Map<String, FieldValue> table) {
    Map<String, Object> values = new LinkedHashMap<>();
    table.forEach((name, field) ->
        Optional.ofNullable(FieldText.value(field)).ifPresent(value -> values.put(name, value)));
    return values;
  }
}
