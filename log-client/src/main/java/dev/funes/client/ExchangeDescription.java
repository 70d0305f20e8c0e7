package dev.funes.client;

import dev.funes.proto.v1.DescribeExchangeResponse;
import java.util.List;

/** An exchange with its bindings. Immutable. */
public final class ExchangeDescription {
  private final DescribeExchangeResponse message;

  ExchangeDescription(DescribeExchangeResponse message) {
    this.message = message;
  }

  /** Returns the exchange. */
  public ExchangeInfo info() {
    return new ExchangeInfo(message.getSummary());
  }

  /** Returns up to 1,000 of the bindings whose destinations the principal may describe. */
  public List<ExchangeBinding> bindings() {
    return message.getBindingsList().stream().map(ExchangeBinding::new).toList();
  }

  @Override
  public String toString() {
    return "ExchangeDescription[info=%s, bindings=%s]".formatted(info(), bindings());
  }
}
