package dev.funes.amqp.channel;

import dev.funes.amqp.message.FieldText;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.GatewayException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Reads the argument tables of queues, exchanges and consumers. */
final class AmqpArguments {
  private AmqpArguments() {}

  /** Throws an {@code AmqpException} if the reader rejects an argument. */
  static <T> T read(
      Map<String, FieldValue> table, String subject, Function<DeclarationArguments, T> reader) {
    Map<String, Object> values = new LinkedHashMap<>();
    table.forEach(
        (name, field) -> {
          if (!field.equals(FieldValue.VOID)) {
            values.put(name, value(field));
          }
        });
    try {
      return reader.apply(new DeclarationArguments(values, subject));
    } catch (GatewayException e) {
      throw AmqpFailures.of(e);
    }
  }

  private static Object value(FieldValue field) {
    if (field.isInteger()) {
      return field.asLong();
    }
    if (field.isString()) {
      return field.asString();
    }
    return field.type() == 't' ? field.isTrue() : List.of(FieldText.text(field));
  }
}
