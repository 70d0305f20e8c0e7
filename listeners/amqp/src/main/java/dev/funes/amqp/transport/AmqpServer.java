package dev.funes.amqp.transport;

import dev.funes.amqp.channel.AmqpMeters;
import dev.funes.broker.Broker;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.gateway.Gateway;
import dev.funes.gateway.HoldingLimits;
import dev.funes.gateway.MessageTimes;
import dev.funes.listener.ProtocolServer;
import java.io.IOException;
import java.time.InstantSource;

/** What all connections of the listener share. */
public record AmqpServer(
    Broker broker,
    Gateway gateway,
    InstantSource clock,
    AmqpMeters meters,
    boolean ignoresDelay,
    HoldingLimits holding) {
  /**
   * Listens on every bind address.
   *
   * @throws IOException if one of them cannot be bound
   */
  public static Listener.Running start(ListenerContext node, ListenerAddress address)
      throws IOException {
    AmqpMeters meters = new AmqpMeters(node.broker().metrics().registry());
    var server =
        new AmqpServer(
            node.broker(),
            node.component(Gateway.class),
            node.clock(),
            meters,
            address.hasOption(MessageTimes.IGNORE_DELAY_OPTION),
            HoldingLimits.of(address));
    return new ProtocolServer(
        "AMQP",
        node,
        address,
        null,
        (client, memory) -> new AmqpConnection(server, client, memory));
  }
}
