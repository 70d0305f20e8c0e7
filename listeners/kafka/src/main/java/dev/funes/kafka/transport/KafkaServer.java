package dev.funes.kafka.transport;

import dev.funes.broker.Broker;
import dev.funes.broker.Connection;
import dev.funes.broker.Listener;
import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.NodeSecurity;
import dev.funes.cluster.HostPort;
import dev.funes.kafka.api.KafkaApi;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Accepts Kafka connections on one port. */
public final class KafkaServer implements Listener.Running {
  /** The lower bound keeps the overhead of a buffer small compared with its bytes. */
  private static final int READ_BYTES_MIN = 2 << 10;

  private static final int READ_BYTES_MAX = 64 << 10;

  private static final int CLOSE_MILLIS_MAX = 2_000;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
          new DefaultThreadFactory("funes-kafka", true),
          NioIoHandler.newFactory());

  private KafkaServer() {}

  /**
   * Listens on every bind address.
   *
   * @throws IOException if one of them cannot be bound
   */
  public static KafkaServer start(
      ListenerContext node, ListenerAddress address, List<KafkaApi> apis) throws IOException {
    Broker broker = node.broker();
    Transport transport = Transport.of(new ApiTable(apis), broker.limits(), node.clock());
    Consumer<SocketChannel> plaintext =
        channel -> acceptPlaintext(broker, address.listener(), transport, channel);
    NodeSecurity security = broker.nodeSecurity().orElse(null);
    Consumer<SocketChannel> acceptor =
        security == null
            ? plaintext
            : new SecurePort(node, security.tls(), transport, plaintext)::accept;
    KafkaServer server = new KafkaServer();
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(server.loops)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.MESSAGE_SIZE_ESTIMATOR, Responses.SIZES)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX))
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    acceptor.accept(channel);
                  }
                });
    for (String host : address.bindHosts()) {
      ChannelFuture bound = bootstrap.bind(host, address.port()).awaitUninterruptibly();
      if (!bound.isSuccess()) {
        server.close();
        throw new IOException(
            "cannot listen for Kafka clients on %s: %s"
                .formatted(new HostPort(host, address.port()), bound.cause().getMessage()),
            bound.cause());
      }
    }
    return server;
  }

  static String host(SocketChannel channel) {
    return channel.remoteAddress().getAddress().getHostAddress();
  }

  static String noFreeSlot(Broker broker) {
    return "connections-max (%d) is reached".formatted(broker.limits().connectionsMax());
  }

  private static void acceptPlaintext(
      Broker broker, String listener, Transport transport, SocketChannel channel) {
    Connection connection = broker.connect(listener, host(channel));
    if (!connection.quota().admit(false)) {
      transport.log().closed(connection.host(), "", noFreeSlot(broker), null);
      connection.close();
      var _ = channel.close();
      return;
    }
    channel
        .pipeline()
        .addLast(new KafkaConnection(channel, transport, Login.anonymous(connection)));
  }

  /** The Kafka protocol has no way to announce a shutdown. */
  @Override
  public void announceShutdown() {}

  @Override
  public void close() {
    loops
        .shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_MILLIS_MAX);
  }
}
