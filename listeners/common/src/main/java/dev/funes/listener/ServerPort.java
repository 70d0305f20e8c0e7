package dev.funes.listener;

import dev.funes.broker.ListenerAddress;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.PendingPorts;
import dev.funes.cluster.HostPort;
import dev.funes.io.DescriptorBudget;
import dev.funes.security.proxy.TrustedProxies;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The open port of a listener, with the event loops of its connections. Thread-safe. */
public final class ServerPort implements AutoCloseable {
  /** The lower bound keeps the overhead of a buffer small compared with its bytes. */
  private static final int READ_BYTES_MIN = 2 << 10;

  private static final int READ_BYTES_MAX = 64 << 10;

  private static final int CLOSE_MILLIS_MAX = 2_000;

  private final EventLoopGroup loops;

  /** An event loop that is shut down while it runs a task can end without closing its channels. */
  private final ChannelGroup channels =
      new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, /* stayClosed= */ true);

  private ServerPort(String listener) {
    loops =
        new MultiThreadIoEventLoopGroup(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
            new DefaultThreadFactory("funes-" + listener, true),
            NioIoHandler.newFactory());
  }

  /**
   * Listens on every bind address, as soon as the node opens its {@link PendingPorts}.
   *
   * @param protocol its name in messages, such as {@code Kafka}
   * @param acceptor receives each new channel on its event loop
   * @throws IOException if an address cannot be bound
   */
  public static ServerPort open(
      String protocol,
      ListenerContext node,
      ListenerAddress address,
      Consumer<SocketChannel> acceptor)
      throws IOException {
    ServerPort port = new ServerPort(address.listener());
    var proxies = new TrustedProxies(address.setting(TrustedProxies.SETTING));
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(port.loops)
            .channel(NioServerSocketChannel.class)
            .handler(new DescriptorCheck())
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MIN, READ_BYTES_MAX))
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    port.channels.add(channel);
                    proxies.prepare(channel);
                    acceptor.accept(channel);
                  }
                });
    node.component(PendingPorts.class).add(() -> port.bind(protocol, bootstrap, address));
    return port;
  }

  private void bind(String protocol, ServerBootstrap bootstrap, ListenerAddress address)
      throws IOException {
    for (String host : address.bindHosts()) {
      ChannelFuture bound = bootstrap.bind(host, address.port()).awaitUninterruptibly();
      channels.add(bound.channel());
      if (!bound.isSuccess()) {
        close();
        throw new IOException(
            "cannot listen for %s clients on %s: %s"
                .formatted(
                    protocol, new HostPort(host, address.port()), bound.cause().getMessage()),
            bound.cause());
      }
    }
  }

  /** Runs as a connection is accepted, so that none waits for a busy event loop unchecked. */
  @ChannelHandler.Sharable
  private static final class DescriptorCheck extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      if (DescriptorBudget.CLIENTS.admitConnection()) {
        context.fireChannelRead(accepted);
      } else {
        ((SocketChannel) accepted).unsafe().closeForcibly(); // It has no event loop yet.
      }
    }
  }

  /** Closes the port and all its connections. */
  @Override
  public void close() {
    channels.close().awaitUninterruptibly(CLOSE_MILLIS_MAX);
    loops
        .shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .awaitUninterruptibly(CLOSE_MILLIS_MAX);
  }
}
