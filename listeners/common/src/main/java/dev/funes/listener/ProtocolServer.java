package dev.funes.listener;

import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.concurrent.Scheduler;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Serves the long-lived connections of a messaging protocol on one port. Thread-safe. */
public final class ProtocolServer implements Listener.Running {
  /** Leaves space for the largest message, whatever the configuration. */
  private static final long BUDGET_BYTES_MIN = 48 << 20;

  private static final int CLOSE_MILLIS_MAX = 2_000;

  /** Creates a connection on its event loop. */
  @FunctionalInterface
  public interface Factory {
    /**
     * Chooses the connection by its header.
     *
     * @param header the first eight bytes, which the connection also gets as input
     */
    ProtocolConnection create(AcceptedClient client, MemoryBudget memory, long header);
  }

  private final @Nullable WebSockets webSockets;
  private final Factory factory;
  private final boolean readsHeader;
  private final MemoryBudget memory;
  private final Set<ProtocolConnection> connections = ConcurrentHashMap.newKeySet();
  private final ServerPort port;
  private final Scheduler.Task turnChecks;
  private volatile boolean stopping;

  /**
   * Listens on every bind address.
   *
   * @param protocol its name in messages, such as {@code AMQP}
   * @param webSockets null if the protocol is not served over WebSocket
   * @param factory creates a connection on its event loop, and may add decoders to the pipeline
   * @throws IOException if an address cannot be bound
   */
  public ProtocolServer(
      String protocol,
      ListenerContext node,
      ListenerAddress address,
      @Nullable WebSockets webSockets,
      BiFunction<AcceptedClient, MemoryBudget, ProtocolConnection> factory)
      throws IOException {
    this(
        protocol,
        node,
        address,
        webSockets,
        (client, budget, _) -> factory.apply(client, budget),
        false);
  }

  /** Serves several versions of a protocol, which differ in their first eight bytes. */
  public ProtocolServer(
      String protocol, ListenerContext node, ListenerAddress address, Factory factory)
      throws IOException {
    this(protocol, node, address, null, factory, true);
  }

  private ProtocolServer(
      String protocol,
      ListenerContext node,
      ListenerAddress address,
      @Nullable WebSockets webSockets,
      Factory factory,
      boolean readsHeader)
      throws IOException {
    BrokerLimits limits = node.broker().limits();
    long budget = 4 * limits.inFlightBytesMax() + limits.fetchBytesMax();
    this.webSockets = webSockets;
    this.factory = factory;
    this.readsHeader = readsHeader;
    this.memory = new MemoryBudget(Math.max(BUDGET_BYTES_MIN, budget));
    CloseLog log = new CloseLog(protocol, node.clock().steady());
    ConnectionAcceptor acceptor =
        new ConnectionAcceptor(node.broker(), address.listener(), log, this::serve);
    port = ServerPort.open(protocol, node, address, acceptor::accept);
    turnChecks =
        node.timer()
            .every(
                "check the senders of " + protocol,
                ProtocolConnection.TICK_MILLIS,
                memory.turns::tick);
  }

  private void serve(AcceptedClient client) {
    if (webSockets != null) {
      webSockets.install(client, memory);
    }
    if (readsHeader) {
      client
          .channel()
          .pipeline()
          .addLast(new ProtocolSwitch(client, header -> add(client, header)));
    } else {
      add(client, 0);
    }
  }

  private void add(AcceptedClient client, long header) {
    ProtocolConnection connection = factory.create(client, memory, header);
    connections.add(connection);
    var _ = connection.ended().thenRun(() -> connections.remove(connection));
    client.channel().pipeline().addLast(connection);
    if (stopping) {
      shutDown(connection);
    }
  }

  @Override
  public void announceShutdown() {
    stopping = true;
    connections.forEach(ProtocolServer::shutDown);
  }

  private static void shutDown(ProtocolConnection connection) {
    connection.execute(connection::shutDown);
  }

  @Override
  public void close() {
    announceShutdown();
    CompletableFuture.allOf(
            connections.stream().map(ProtocolConnection::ended).toArray(CompletableFuture[]::new))
        .completeOnTimeout(null, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .join();
    turnChecks.cancel();
    port.close();
  }
}
