package dev.funes.amqp;

import dev.funes.amqp.transport.AmqpServer;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Serves AMQP 0-9-1 on nodes that have an {@code amqp-port}. */
public final class AmqpListener implements Listener {
  private static final String NAME = "amqp";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Running> start(ListenerContext node) throws IOException {
    Optional<ListenerAddress> address = node.address(NAME);
    return address.isEmpty()
        ? Optional.empty()
        : Optional.of(AmqpServer.start(node, address.get()));
  }

  @Override
  public void warmUp(String servers, String topic) {
    AmqpWarmUp.run(servers, topic + ".queue", Duration.ofSeconds(4));
  }
}
