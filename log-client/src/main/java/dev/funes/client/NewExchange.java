package dev.funes.client;

import dev.funes.proto.v1.Exchange;
import dev.funes.proto.v1.ExchangeType;
import java.util.Locale;

/** An exchange to create. By default it is durable and in the virtual host "/". Immutable. */
public final class NewExchange {
  private final Exchange message;

  private NewExchange(Exchange.Builder message) {
    this.message = message.build();
  }

  /**
   * Defines an exchange.
   *
   * @param type direct, fanout, topic, headers or consistent-hash
   * @throws IllegalArgumentException for another type
   */
  public static NewExchange of(String name, String type) {
    if (!type.matches("direct|fanout|topic|headers|consistent-hash")) {
      throw new IllegalArgumentException(
          "type must be direct, fanout, topic, headers or consistent-hash");
    }
    return new NewExchange(
        Exchange.newBuilder()
            .setName(name)
            .setDurable(true)
            .setType(
                ExchangeType.valueOf(
                    "EXCHANGE_TYPE_" + type.toUpperCase(Locale.ROOT).replace('-', '_'))));
  }

  /** Returns a copy in another virtual host. */
  public NewExchange withVirtualHost(String value) {
    return new NewExchange(message.toBuilder().setVirtualHost(value));
  }

  /**
   * Returns a copy with the flag that AMQP clients must declare. Every exchange survives restarts.
   */
  public NewExchange withDurable(boolean value) {
    return new NewExchange(message.toBuilder().setDurable(value));
  }

  /** Returns a copy that is deleted with its last binding. */
  public NewExchange withAutoDelete(boolean value) {
    return new NewExchange(message.toBuilder().setAutoDelete(value));
  }

  /** Returns a copy to which only other exchanges may publish. */
  public NewExchange withInternal(boolean value) {
    return new NewExchange(message.toBuilder().setInternal(value));
  }

  /** Returns a copy that AMQP clients declare as x-delayed-message. */
  public NewExchange withDelayed(boolean value) {
    return new NewExchange(message.toBuilder().setDelayed(value));
  }

  /** Returns a copy that passes messages without a matching binding to another exchange. */
  public NewExchange withAlternateExchange(String value) {
    return new NewExchange(message.toBuilder().setAlternateExchange(value));
  }

  Exchange message() {
    return message;
  }
}
