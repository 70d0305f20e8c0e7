package dev.funes.client;

import dev.funes.proto.v1.Binding;
import dev.funes.proto.v1.BindingRequest;
import java.util.List;
import java.util.Map;

/** A binding to create or delete. All its values identify it. Immutable. */
public final class NewBinding {
  private final BindingRequest message;

  private NewBinding(BindingRequest.Builder message) {
    this.message = message.build();
  }

  /** Defines a binding to a queue, with an empty key and in the virtual host "/". */
  public static NewBinding toQueue(String exchange, String queue) {
    return of(exchange, Binding.DestinationType.QUEUE, queue);
  }

  /** Like {@link #toQueue}, to another exchange. */
  public static NewBinding toExchange(String exchange, String destination) {
    return of(exchange, Binding.DestinationType.EXCHANGE, destination);
  }

  /** Returns a copy in another virtual host. */
  public NewBinding withVirtualHost(String value) {
    return new NewBinding(message.toBuilder().setVirtualHost(value));
  }

  /** Returns a copy with a routing key or pattern. */
  public NewBinding withRoutingKey(String key) {
    return new NewBinding(
        message.toBuilder().setBinding(message.getBinding().toBuilder().setRoutingKey(key)));
  }

  /** Returns a copy with the headers that a headers exchange matches, and x-match. */
  public NewBinding withArguments(Map<String, String> arguments) {
    return new NewBinding(
        message.toBuilder()
            .setBinding(
                message.getBinding().toBuilder().clearArguments().putAllArguments(arguments)));
  }

  /** Returns a copy with the headers that match with any value. */
  public NewBinding withPresentHeaders(List<String> names) {
    return new NewBinding(
        message.toBuilder()
            .setBinding(
                message.getBinding().toBuilder()
                    .clearPresentHeaders()
                    .addAllPresentHeaders(names)));
  }

  /**
   * Reads an encoded {@code BindingRequest}, which can also have the types of its arguments.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  public static NewBinding parse(byte[] request) {
    return new NewBinding(
        EncodedMessages.parse(BindingRequest.parser(), request, "request").toBuilder());
  }

  BindingRequest message() {
    return message;
  }

  private static NewBinding of(String exchange, Binding.DestinationType type, String destination) {
    return new NewBinding(
        BindingRequest.newBuilder()
            .setExchange(exchange)
            .setBinding(Binding.newBuilder().setDestinationType(type).setDestination(destination)));
  }
}
