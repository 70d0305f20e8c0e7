package dev.funes.gateway;

import dev.funes.proto.v1.ExchangeType;
import java.util.List;

/** What the type of an exchange requires of its bindings. */
public final class BindingRules {
  public static final String MODE = "x-match";
  public static final List<String> MODES = List.of("all", "any", "all-with-x", "any-with-x");

  private BindingRules() {}

  /** Throws INVALID if a binding from an exchange of this type cannot have the key or arguments. */
  public static void validate(ExchangeType type, BindingSpec binding) {
    if (type == ExchangeType.EXCHANGE_TYPE_CONSISTENT_HASH) {
      var _ = weight(binding.routingKey());
    }
    String mode = binding.arguments().get(MODE);
    if (type == ExchangeType.EXCHANGE_TYPE_HEADERS && mode != null && !MODES.contains(mode)) {
      throw new GatewayException(
          GatewayException.Kind.INVALID,
          "x-match must be one of %s, was '%s'"
              .formatted(String.join(", ", MODES), GatewayException.shown(mode)));
    }
  }

  /** Throws INVALID unless the key is a positive integer. */
  public static int weight(String bindingKey) {
    if (!bindingKey.matches("\\+?0*[1-9]\\d{0,8}")) {
      throw new GatewayException(
          GatewayException.Kind.INVALID,
          "the binding key of an x-consistent-hash exchange must be an integer from 1 to 999999999, was '%s'"
              .formatted(GatewayException.shown(bindingKey)));
    }
    return Integer.parseInt(bindingKey);
  }
}
