package dev.funes.stomp;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.stomp.transport.StompServer;
import java.io.IOException;
import java.util.Optional;

/** Serves STOMP 1.0 to 1.2 on nodes that have a {@code stomp-port}. */
public final class StompListener implements Listener {
  private static final String NAME = "stomp";

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Optional<Running> start(ListenerContext node) throws IOException {
    Optional<ListenerAddress> address = node.address(NAME);
    return address.isEmpty()
        ? Optional.empty()
        : Optional.of(StompServer.start(node, address.get()));
  }
}
