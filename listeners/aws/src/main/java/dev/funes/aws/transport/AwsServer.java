package dev.funes.aws.transport;

import dev.funes.aws.api.AwsCall;
import dev.funes.aws.api.AwsService;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.gateway.Gateway;
import dev.funes.listener.KnownHosts;
import dev.funes.listener.ProtocolServer;
import java.io.IOException;
import java.util.List;

/** Serves AWS services on one port. Thread-safe. */
public final class AwsServer implements Listener.Running {
  private final ActionDispatcher services;
  private final ProtocolServer server;

  /**
   * Listens on every bind address. The server closes the services, also if this fails.
   *
   * @throws IOException if an address cannot be bound
   */
  public AwsServer(ListenerContext node, ListenerAddress address, List<AwsService> served)
      throws IOException {
    services = new ActionDispatcher(served, node.broker().metrics().registry());
    AwsTransport transport =
        new AwsTransport(
            node,
            node.component(Gateway.class),
            services,
            new KnownHosts(address),
            address.hasOption(AwsCall.ACCEPT_OPTION));
    try {
      server =
          new ProtocolServer(
              "AWS",
              node,
              address,
              null,
              (client, memory) -> new AwsConnection(transport, client, memory));
    } catch (IOException e) {
      services.close();
      throw e;
    }
  }

  @Override
  public void announceShutdown() {
    server.announceShutdown();
  }

  @Override
  public void close() {
    server.close();
    services.close();
  }
}
