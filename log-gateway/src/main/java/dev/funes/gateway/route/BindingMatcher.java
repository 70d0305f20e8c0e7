package dev.funes.gateway.route;

import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.StoredBinding;
import dev.funes.record.Header;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Finds the bindings of one exchange that match a message. One thread at a time changes it, while
 * any thread may match.
 */
interface BindingMatcher {
  static BindingMatcher of(Exchange exchange) {
    return switch (exchange.getType()) {
      case EXCHANGE_TYPE_DIRECT -> new KeyMatcher(UnaryOperator.identity());
      case EXCHANGE_TYPE_FANOUT -> new KeyMatcher(_ -> "");
      case EXCHANGE_TYPE_TOPIC -> new TopicMatcher();
      case EXCHANGE_TYPE_HEADERS -> new HeadersMatcher();
      case EXCHANGE_TYPE_CONSISTENT_HASH -> new ConsistentHashMatcher(exchange);
      case EXCHANGE_TYPE_UNSPECIFIED, UNRECOGNIZED ->
          throw new IllegalArgumentException("unknown exchange type " + exchange.getType());
    };
  }

  void add(StoredBinding binding);

  void remove(StoredBinding binding);

  /** Passes each matching binding to the consumer, at least once. */
  void match(List<String> routingKeys, List<Header> headers, Consumer<StoredBinding> matched);
}
