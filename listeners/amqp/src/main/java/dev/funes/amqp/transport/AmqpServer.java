package dev.funes.amqp.transport;

import dev.funes.amqp.channel.AmqpMeters;
import dev.funes.broker.Broker;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.gateway.Gateway;
import dev.funes.listener.Acceptor;
import dev.funes.listener.Client;
import dev.funes.listener.CloseLog;
import dev.funes.listener.MemoryBudget;
import dev.funes.listener.ServerPort;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Accepts AMQP connections on one port. Thread-safe. */
public final class AmqpServer implements Listener.Running {
  private static final String PROTOCOL = "AMQP";

  /** Leaves space for the largest transaction, whatever the configuration. */
  private static final long BUDGET_BYTES_MIN = 48 << 20;

  private static final int CLOSE_MILLIS_MAX = 2_000;

  private final Transport transport;
  private final Set<AmqpConnection> connections = ConcurrentHashMap.newKeySet();
  private final ServerPort port;
  private volatile boolean stopping;

  /**
   * Listens on every bind address.
   *
   * @throws IOException if one of them cannot be bound
   */
  public AmqpServer(ListenerContext node, ListenerAddress address) throws IOException {
    Broker broker = node.broker();
    BrokerLimits limits = broker.limits();
    long budget = 4 * limits.inFlightBytesMax() + limits.fetchBytesMax();
    transport =
        new Transport(
            broker,
            node.component(Gateway.class),
            node.clock(),
            new AmqpMeters(broker.metrics().registry()),
            new MemoryBudget(Math.max(BUDGET_BYTES_MIN, budget)),
            new CloseLog(PROTOCOL, node.clock()));
    Acceptor acceptor = new Acceptor(broker, address.listener(), transport.log(), this::serve);
    port = ServerPort.open(PROTOCOL, address, acceptor::accept);
  }

  private void serve(Client client) {
    AmqpConnection connection = new AmqpConnection(transport, client);
    connections.add(connection);
    var _ = connection.ended().thenRun(() -> connections.remove(connection));
    client.channel().pipeline().addLast(connection);
    if (stopping) {
      connection.shutDown();
    }
  }

  @Override
  public void announceShutdown() {
    stopping = true;
    connections.forEach(AmqpConnection::shutDown);
  }

  @Override
  public void close() {
    announceShutdown();
    CompletableFuture.allOf(
            connections.stream().map(AmqpConnection::ended).toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .join();
    port.close();
  }
}
