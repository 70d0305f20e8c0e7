package dev.funes.client;

import dev.funes.proto.v1.ExchangeSummary;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An exchange, which routes messages to the queues and exchanges that are bound to it. Immutable.
 */
public final class ExchangeInfo {
  private final ExchangeSummary message;

  ExchangeInfo(ExchangeSummary message) {
    this.message = message;
  }

  /** Returns the virtual host. */
  public String virtualHost() {
    return message.getExchange().getVirtualHost();
  }

  /** Returns the exchange's name. */
  public String name() {
    return message.getExchange().getName();
  }

  /** Returns the type of routing: direct, fanout, topic, headers or consistent-hash. */
  public String type() {
    return message
        .getExchange()
        .getType()
        .name()
        .replace("EXCHANGE_TYPE_", "")
        .replace('_', '-')
        .toLowerCase(Locale.ROOT);
  }

  /** Returns the topic that keeps what is published to the exchange. */
  public String topic() {
    return message.getExchange().getTopic();
  }

  /** Returns whether the exchange was declared durable. */
  public boolean durable() {
    return message.getExchange().getDurable();
  }

  /** Returns whether the exchange is deleted with its last binding. */
  public boolean autoDelete() {
    return message.getExchange().getAutoDelete();
  }

  /** Returns whether only other exchanges may publish to it. */
  public boolean internal() {
    return message.getExchange().getInternal();
  }

  /** Returns the exchange that gets the messages that no binding matches, or null. */
  public @Nullable String alternateExchange() {
    return message.getExchange().hasAlternateExchange()
        ? message.getExchange().getAlternateExchange()
        : null;
  }

  /** Returns the policies that apply, and the settings that come from them. */
  public AppliedPolicies policies() {
    return new AppliedPolicies(message.getExchange().getPolicies());
  }

  /** Returns the number of bindings. */
  public int bindingCount() {
    return message.getBindingCount();
  }

  @Override
  public String toString() {
    return "ExchangeInfo[virtualHost=%s, name=%s, type=%s]"
        .formatted(virtualHost(), name(), type());
  }
}
