package dev.funes.amqp.v1.filter;

import dev.funes.amqp.v1.message.OutboundMessage;
import dev.funes.amqp.v1.message.PropertyField;
import dev.funes.gateway.GatewayException;
import dev.funes.gateway.GatewayLimits;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.qpid.protonj2.types.DescribedType;

/** The filters that compare fields with a map of values. The methods throw INVALID or LIMIT. */
final class PropertyFilters {
  private static final int FIELDS_MAX = 16;

  private PropertyFilters() {}

  static Predicate<OutboundMessage> ofProperties(Map<?, ?> wanted) {
    return all(
        wanted,
        name -> {
          PropertyField field =
              PropertyField.named(name).orElseThrow(() -> invalid(name, "is not a property"));
          return message -> message.field(field);
        });
  }

  static Predicate<OutboundMessage> ofApplicationProperties(Map<?, ?> wanted) {
    return all(wanted, name -> message -> message.applicationProperty(name));
  }

  private static Predicate<OutboundMessage> all(
      Map<?, ?> wanted, Function<String, Expression> fields) {
    GatewayLimits.require("the fields of a property filter", wanted.size(), FIELDS_MAX);
    Predicate<OutboundMessage> all = _ -> true;
    for (Map.Entry<?, ?> entry : wanted.entrySet()) {
      String name = String.valueOf(entry.getKey());
      Expression field = fields.apply(name);
      if (entry.getValue() != null) { // Null matches anything.
        Predicate<Object> test = matcher(name, entry.getValue());
        all =
            all.and(message -> {
              Object actual = SelectorValues.of(field.evaluate(message));
              return actual != null && test.test(actual);
            });
      }
    }
    return all;
  }

  private static Predicate<Object> matcher(String name, Object wanted) {
    if (wanted instanceof Map
        || wanted instanceof List
        || wanted instanceof DescribedType
        || wanted.getClass().isArray()) {
      throw invalid(name, "must have a simple value");
    }
    return switch (wanted) {
      case String text when text.startsWith("&p:") ->
          value -> value instanceof String actual && actual.startsWith(text.substring(3));
      case String text when text.startsWith("&s:") ->
          value -> value instanceof String actual && actual.endsWith(text.substring(3));
      case String text when text.startsWith("&&") -> text.substring(1)::equals;
      case String text when text.startsWith("&") ->
          throw invalid(name, "has a modifier other than &p:, &s: and &&");
      default -> value -> SelectorValues.areEqual(value, SelectorValues.of(wanted));
    };
  }

  private static GatewayException invalid(String name, String problem) {
    return new GatewayException(
        GatewayException.Kind.INVALID,
        "'%s' in a property filter %s".formatted(GatewayException.shown(name), problem));
  }
}
