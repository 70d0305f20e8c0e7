package dev.funes.gateway;

import dev.funes.broker.exchange.ResourceNames;
import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The exchanges that every virtual host has without a declaration. */
public final class BuiltInExchanges {
  private static final Map<String, ExchangeType> TYPES =
      Map.of(
          "amq.direct", ExchangeType.EXCHANGE_TYPE_DIRECT,
          "amq.fanout", ExchangeType.EXCHANGE_TYPE_FANOUT,
          "amq.topic", ExchangeType.EXCHANGE_TYPE_TOPIC,
          "amq.headers", ExchangeType.EXCHANGE_TYPE_HEADERS,
          "amq.match", ExchangeType.EXCHANGE_TYPE_HEADERS);

  private BuiltInExchanges() {}

  /** Finds one of the {@code amq.*} exchanges. */
  public static Optional<Exchange> find(String virtualHost, String name) {
    return Optional.ofNullable(TYPES.get(name)).map(type -> exchange(virtualHost, name, type));
  }

  /** Returns the {@code amq.*} exchanges. */
  public static List<Exchange> named(String virtualHost) {
    return TYPES.keySet().stream().flatMap(name -> find(virtualHost, name).stream()).toList();
  }

  /** Returns the default exchange, whose topic exists only in access rules. */
  public static Exchange unnamed(String virtualHost) {
    return exchange(virtualHost, "", ExchangeType.EXCHANGE_TYPE_DIRECT);
  }

  private static Exchange exchange(String virtualHost, String name, ExchangeType type) {
    return Exchange.newBuilder()
        .setVirtualHost(virtualHost)
        .setName(name)
        .setType(type)
        .setTopic(ResourceNames.exchangeTopic(virtualHost, name))
        .setDurable(true)
        .build();
  }
}
