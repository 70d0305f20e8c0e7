package dev.funes.kafka.transport;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.kafka.api.KafkaApi;
import dev.funes.listener.AcceptedClient;
import dev.funes.listener.ConnectionAcceptor;
import dev.funes.listener.ServerPort;
import dev.funes.security.Principal;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.List;

/** Accepts Kafka connections on one port. */
public final class KafkaServer implements Listener.Running {
  static final String PROTOCOL = "Kafka";

  private final ServerPort port;

  private KafkaServer(ServerPort port) {
    this.port = port;
  }

  /**
   * Listens on every bind address.
   *
   * @throws IOException if one of them cannot be bound
   */
  public static KafkaServer start(
      ListenerContext node, ListenerAddress address, List<KafkaApi> apis) throws IOException {
    Broker broker = node.broker();
    ApiTable table = new ApiTable(apis, () -> broker.view().featureLevel());
    KafkaTransport transport = KafkaTransport.of(table, broker.limits(), node.clock());
    ConnectionAcceptor acceptor =
        new ConnectionAcceptor(
            broker, address.listener(), transport.log(), client -> serve(node, transport, client));
    return new KafkaServer(
        ServerPort.open(
            PROTOCOL,
            address,
            channel -> {
              channel.config().setMessageSizeEstimator(KafkaResponseEncoder.SIZES);
              acceptor.accept(channel);
            }));
  }

  /** The reason to log for a connection that was not admitted. */
  static String reason(BrokerError limit) {
    return limit.field().equals("connections-max")
        ? "connections-max (%d) is reached".formatted(limit.limit())
        : limit.message();
  }

  private static void serve(ListenerContext node, KafkaTransport transport, AcceptedClient client) {
    SocketChannel channel = client.channel();
    SslHandler tls = client.tls();
    if (tls != null) {
      TlsLogin login = new TlsLogin(client, tls, node.broker(), node.clock());
      client.whenOverdue(login::closeUnlessIdentified);
      channel.pipeline().addLast(new KafkaConnection(channel, transport, login));
      return;
    }
    BrokerError limit = client.admit(Principal.ANONYMOUS);
    if (limit == null) {
      KafkaLogin login = KafkaLogin.anonymous(client.connection());
      channel.pipeline().addLast(new KafkaConnection(channel, transport, login));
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
    port.close();
  }
}
