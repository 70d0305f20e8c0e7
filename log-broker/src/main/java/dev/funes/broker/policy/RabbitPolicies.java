package dev.funes.broker.policy;

import static dev.funes.broker.policy.PolicyRules.invalid;

import dev.funes.broker.BrokerException;
import dev.funes.proto.v1.Policy;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts policies to and from the objects of RabbitMQ's JSON, whose integers are of type Long or
 * BigInteger. Reading throws {@link BrokerException}.
 */
public final class RabbitPolicies {
  /** RabbitMQ's definitions list operator policies as runtime parameters of this component. */
  public static final String OPERATOR_COMPONENT = "operator_policy";

  public static final String DEFINITION = "definition";

  private RabbitPolicies() {}

  /** Returns a valid policy. Unknown fields are ignored, but not unknown keys of the definition. */
  public static Policy read(String virtualHost, String name, boolean isOperator, Map<?, ?> fields) {
    if (!(fields.get("pattern") instanceof String pattern)) {
      throw invalid("pattern", "must be a string");
    }
    if (!(fields.get(DEFINITION) instanceof Map<?, ?> definition)) {
      throw invalid(DEFINITION, "must be an object");
    }
    Policy.Builder policy =
        Policy.newBuilder()
            .setVirtualHost(virtualHost)
            .setName(name)
            .setOperator(isOperator)
            .setPattern(pattern)
            .setApplyTo(Optional.ofNullable(fields.get("apply-to")).map(String::valueOf).orElse(""))
            .setPriority(priority(fields.get("priority")));
    definition.forEach((key, value) ->
        policy.putDefinition(key.toString(), text(PolicyRules.requireKey(key.toString()), value)));
    return PolicyRules.checked(policy.build());
  }

  /** Returns the fields that {@link #read} takes. */
  public static Map<String, Object> fields(Policy policy) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("pattern", policy.getPattern());
    fields.put("apply-to", policy.getApplyTo());
    fields.put(DEFINITION, definition(policy.getDefinitionMap()));
    fields.put("priority", policy.getPriority());
    return fields;
  }

  /** Gives the values of a valid definition their types, and sorts it by key. */
  public static Map<String, Object> definition(Map<String, String> texts) {
    Map<String, Object> definition = new TreeMap<>();
    texts.forEach((key, value) -> definition.put(key, value(key, value)));
    String parameters = texts.get(PolicyKey.HA_PARAMS.text());
    if (parameters != null && "nodes".equals(texts.get(PolicyKey.HA_MODE.text()))) {
      definition.put(PolicyKey.HA_PARAMS.text(), List.of(parameters.split(",", -1)));
    }
    return definition;
  }

  /** Returns a Long, a Boolean or a String. */
  public static Object value(String key, String text) {
    PolicyKey known = PolicyRules.requireKey(key);
    if (known == PolicyKey.UNLIMITED_NACKS) {
      return Boolean.valueOf(text);
    }
    return known.isNumber() || (known == PolicyKey.HA_PARAMS && text.matches("[1-9][0-9]{0,8}"))
        ? Long.valueOf(text)
        : text;
  }

  private static String text(PolicyKey key, @Nullable Object value) {
    if (key == PolicyKey.HA_PARAMS && value != null) { // A count, or the names of nodes.
      return value instanceof List<?> nodes
          ? nodes.stream().map(String::valueOf).collect(Collectors.joining(","))
          : value.toString();
    }
    if (key == PolicyKey.UNLIMITED_NACKS && value instanceof Boolean) {
      return value.toString();
    }
    if (value == null || !(key.isNumber() ? isInteger(value) : value instanceof String)) {
      throw invalid(key.text(), "must be " + key.expected());
    }
    return value.toString();
  }

  private static int priority(@Nullable Object value) {
    if (value == null) {
      return 0;
    }
    if (!isInteger(value) || new BigInteger(value.toString()).bitLength() >= Integer.SIZE) {
      throw invalid("priority", "must be a 32-bit integer");
    }
    return ((Number) value).intValue();
  }

  private static boolean isInteger(Object value) {
    return value instanceof Long || value instanceof BigInteger;
  }
}
