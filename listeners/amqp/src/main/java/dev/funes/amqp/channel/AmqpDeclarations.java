package dev.funes.amqp.channel;

import dev.funes.amqp.message.FieldText;
import dev.funes.amqp.wire.FieldValue;
import dev.funes.gateway.BindingSpec;
import dev.funes.gateway.DeclarationArguments;
import dev.funes.gateway.ExchangeTypes;
import dev.funes.gateway.GatewayException;
import dev.funes.proto.v1.ExchangeType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the declarations of both AMQP versions. Methods throw {@link GatewayException}. */
public final class AmqpDeclarations {
  private AmqpDeclarations() {}

  public static DeclarationArguments arguments(Map<String, FieldValue> table, String subject) {
    return new DeclarationArguments(AmqpArguments.values(table), subject);
  }

  /** Returns null for a delayed exchange, which names its type in an argument. */
  public static @Nullable ExchangeType exchangeType(String type) {
    return type.equals(ExchangeTypes.DELAYED)
        ? null
        : ExchangeTypes.parse(type)
            .orElseThrow(() ->
                new GatewayException(
                    GatewayException.Kind.INVALID, "unknown exchange type '" + type + "'"));
  }

  public static BindingSpec binding(
      String exchange,
      String destination,
      boolean toExchange,
      String routingKey,
      Map<String, FieldValue> table) {
    Map<String, String> values = new HashMap<>();
    Set<String> present = new HashSet<>();
    table.forEach((name, field) -> {
      if (field.equals(FieldValue.VOID)) {
        present.add(name);
      } else {
        values.put(name, FieldText.text(field));
      }
    });
    return new BindingSpec(exchange, destination, toExchange, routingKey, values, present)
        .withTypes(AmqpArguments.values(table));
  }
}
