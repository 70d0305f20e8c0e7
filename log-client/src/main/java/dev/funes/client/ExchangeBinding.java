package dev.funes.client;

import dev.funes.proto.v1.Binding;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** A rule by which an exchange routes messages. Immutable. */
public final class ExchangeBinding {
  private final Binding message;

  ExchangeBinding(Binding message) {
    this.message = message;
  }

  /** Returns queue, exclusive-queue, exchange or url. */
  public String destinationType() {
    return message.getDestinationType().name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the name that the client gave the destination. */
  public String destination() {
    return message.getDestination();
  }

  /** Returns the routing key or pattern. */
  public String routingKey() {
    return message.getRoutingKey();
  }

  /** Returns the headers that a headers exchange matches, or an SNS subscription's settings. */
  public SortedMap<String, String> arguments() {
    return Collections.unmodifiableSortedMap(new TreeMap<>(message.getArgumentsMap()));
  }

  /**
   * Returns the destination's name in access rules: that of the queue, or of the exchange's topic.
   */
  public String resource() {
    return message.getResource();
  }

  /** Returns the headers that a headers exchange matches with any value. */
  public List<String> presentHeaders() {
    return List.copyOf(message.getPresentHeadersList());
  }

  @Override
  public String toString() {
    return "ExchangeBinding[destinationType=%s, destination=%s, routingKey=%s]"
        .formatted(destinationType(), destination(), routingKey());
  }
}
