package dev.funes.gateway;

import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import java.util.Map;
import java.util.Optional;

/** The names that AMQP clients use for the types of exchanges. */
public final class ExchangeTypes {
  public static final String DELAYED = "x-delayed-message";

  private static final Map<String, ExchangeType> BY_NAME =
      Map.of(
          "direct", ExchangeType.EXCHANGE_TYPE_DIRECT,
          "fanout", ExchangeType.EXCHANGE_TYPE_FANOUT,
          "topic", ExchangeType.EXCHANGE_TYPE_TOPIC,
          "headers", ExchangeType.EXCHANGE_TYPE_HEADERS,
          "x-consistent-hash", ExchangeType.EXCHANGE_TYPE_CONSISTENT_HASH);

  private ExchangeTypes() {}

  public static Optional<ExchangeType> parse(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  public static String name(Exchange exchange) {
    String routing =
        BY_NAME.keySet().stream()
            .filter(each -> BY_NAME.get(each) == exchange.getType())
            .findAny()
            .orElse("unknown");
    return exchange.getDelayed() ? DELAYED + " (" + routing + ")" : routing;
  }
}
