package dev.funes.kafka.transport;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.cluster.NodeId;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.listener.AcceptedClient;
import dev.funes.listener.ConnectionAcceptor;
import dev.funes.listener.ServerPort;
import dev.funes.security.Principal;
import dev.funes.security.proxy.Networks;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Accepts Kafka connections on one or more ports, which share their memory limits. */
public final class KafkaServer implements Listener.Running {
  static final String PROTOCOL = "Kafka";

  private final List<ServerPort> ports = new ArrayList<>();

  private KafkaServer() {}

  /**
   * Listens on every bind address.
   *
   * @throws IOException if one of them cannot be bound
   */
  public static KafkaServer start(
      ListenerContext node, List<ListenerAddress> addresses, List<KafkaApi> apis)
      throws IOException {
    Broker broker = node.broker();
    int self = node.component(NodeId.class).value();
    ApiTable table =
        new ApiTable(
            apis,
            (clusterId, nodeId) ->
                nodeId == self && clusterId.equals(broker.view().placement().clusterId()));
    KafkaTransport transport = KafkaTransport.of(table, broker.limits(), node.clock().steady());
    KafkaServer server = new KafkaServer();
    try {
      for (ListenerAddress address : addresses) {
        server.ports.add(open(node, transport, address, addresses));
      }
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
    return server;
  }

  private static ServerPort open(
      ListenerContext node,
      KafkaTransport transport,
      ListenerAddress address,
      List<ListenerAddress> all)
      throws IOException {
    ConnectionAcceptor acceptor =
        new ConnectionAcceptor(
            node.broker(),
            address.protocol(),
            transport.log(),
            client ->
                serve(
                    node, advertisedTo(client, all).orElse(address).listener(), transport, client));
    return ServerPort.open(
        PROTOCOL,
        node,
        address,
        channel -> {
          channel.config().setMessageSizeEstimator(KafkaResponseEncoder.SIZES);
          acceptor.accept(channel);
        });
  }

  private static Optional<ListenerAddress> advertisedTo(
      AcceptedClient client, List<ListenerAddress> all) {
    SocketAddress remote = client.channel().remoteAddress();
    return all.stream()
        .filter(each ->
            new Networks(each.setting(ListenerAddress.FOR_CLIENTS)).contains(remote)
                && !new Networks(each.setting(ListenerAddress.NOT_FOR_CLIENTS)).contains(remote))
        .findFirst();
  }

  /** The reason to log for a connection that was not admitted. */
  static String reason(BrokerError limit) {
    return limit.field().equals("connections-max")
        ? "connections-max (%d) is reached".formatted(limit.limit())
        : limit.message();
  }

  private static void serve(
      ListenerContext node, String listener, KafkaTransport transport, AcceptedClient client) {
    SocketChannel channel = client.channel();
    SslHandler tls = client.tls();
    if (tls != null) {
      TlsLogin login = new TlsLogin(client, tls, node.broker(), node.clock());
      client.whenOverdue(login::closeUnlessIdentified);
      channel.pipeline().addLast(new KafkaConnection(channel, listener, transport, login));
      return;
    }
    BrokerError limit = client.admit(Principal.ANONYMOUS);
    if (limit == null) {
      KafkaLogin login = KafkaLogin.anonymous(client.connection());
      channel.pipeline().addLast(new KafkaConnection(channel, listener, transport, login));
    } else {
      client.connection().close();
      client.close(reason(limit));
    }
  }

  /** The Kafka protocol has no way to announce a shutdown. */
  @Override
  public void announceShutdown() {}

  @Override
  public void close() {
    ports.forEach(ServerPort::close);
  }
}
