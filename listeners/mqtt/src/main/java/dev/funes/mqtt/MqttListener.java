package dev.funes.mqtt;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.mqtt.transport.MqttServer;
import java.io.IOException;
import java.util.Optional;

/** Serves MQTT 3.1, 3.1.1 and 5 on nodes that have an {@code mqtt-port}. */
public final class MqttListener implements Listener {
  private static final String NAME = "mqtt";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Running> start(ListenerContext node) throws IOException {
    Optional<ListenerAddress> address = node.address(NAME);
    return address.isEmpty()
        ? Optional.empty()
        : Optional.of(MqttServer.start(node, address.get()));
  }

  @Override
  public void warmUp(String servers, String topic) {
    MqttWarmUp.run(servers, topic);
  }
}
