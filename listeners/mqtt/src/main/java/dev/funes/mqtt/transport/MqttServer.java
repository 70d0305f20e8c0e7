package dev.funes.mqtt.transport;

import dev.funes.broker.Broker;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.gateway.Gateway;
import dev.funes.listener.ProtocolServer;
import dev.funes.listener.WebSockets;
import dev.funes.mqtt.session.MqttMeters;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;

/** What all connections of the listener share. */
public record MqttServer(
    Broker broker, Gateway gateway, InstantSource clock, MqttMeters meters, MqttSettings settings) {
  private static final List<String> SUBPROTOCOLS = List.of("mqtt", "mqttv3.1");

  /**
   * Listens on every bind address.
   *
   * @throws IOException if one of them cannot be bound
   */
  public static Listener.Running start(ListenerContext node, ListenerAddress address)
      throws IOException {
    MqttMeters meters = new MqttMeters(node.broker().metrics().registry());
    var server =
        new MqttServer(
            node.broker(),
            node.component(Gateway.class),
            node.clock(),
            meters,
            MqttSettings.of(address));
    return new ProtocolServer(
        "MQTT",
        node,
        address,
        new WebSockets(address, SUBPROTOCOLS, /* prefersText= */ false),
        (client, memory) -> new MqttConnection(server, client, memory));
  }
}
