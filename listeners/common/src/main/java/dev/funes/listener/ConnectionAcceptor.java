package dev.funes.listener;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.BrokerError;
import dev.funes.broker.NodeSecurity;
import dev.funes.broker.PrintableText;
import dev.funes.broker.quota.PendingLogins;
import dev.funes.security.proxy.ProxyHeader;
import dev.funes.security.tls.NodeTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Passes new connections to a {@link ProtocolHandler}. With security on, the first byte tells TLS
 * from plaintext, which is served only during a migration. Thread-safe.
 */
public final class ConnectionAcceptor {
  private static final int REASON_LENGTH_MAX = 200;

  /** A client that does not read must not delay the end of its connection for long. */
  private static final int CLOSE_NOTIFY_MILLIS_MAX = 500;

  private final Broker broker;
  private final String listener;
  private final CloseLog log;
  private final ProtocolHandler protocol;
  private final PendingLogins pending;
  private final @Nullable SslContext tlsContext;
  private final boolean acceptsPlaintext;
  private final Map<EventLoop, HandshakeQueue> handshakes = new ConcurrentHashMap<>();

  /**
   * Creates an acceptor with the node's security settings.
   *
   * @param listener the name of the listener, such as {@code kafka}
   */
  public ConnectionAcceptor(Broker broker, String listener, CloseLog log, ProtocolHandler protocol)
      throws SSLException {
    NodeTls tls = broker.nodeSecurity().map(NodeSecurity::tls).orElse(null);
    this.broker = broker;
    this.listener = listener;
    this.log = log;
    this.protocol = protocol;
    this.pending = PendingLogins.of(broker.limits().connectionsMax());
    this.tlsContext = tls == null ? null : serverContext(tls);
    this.acceptsPlaintext = tls == null || tls.mode().acceptsPlaintext();
  }

  /** Call this on the channel's event loop. */
  public void accept(SocketChannel channel) {
    if (!broker.sockets().accepts(listener)) {
      var _ = channel.close(); // Clients try their next address only if the handshake fails.
      return;
    }
    Arrival arrival = new Arrival(channel);
    if (tlsContext == null && !ProxyHeader.isAwaited(channel)) {
      protocol.serve(arrival.client(null));
    } else {
      channel.pipeline().addLast(arrival);
    }
  }

  private static SslContext serverContext(NodeTls tls) throws SSLException {
    return SslContextBuilder.forServer(tls.clientPortKeyManager())
        .sslProvider(SslProvider.JDK)
        .trustManager(tls.clientTrustManager())
        .clientAuth(ClientAuth.OPTIONAL)
        .protocols(tls.clientProtocols())
        .ciphers(NodeTls.CIPHER_SUITES)
        .sessionTimeout(NodeTls.SESSION_SECONDS)
        .build();
  }

  /** A new connection. As a handler, it waits for the first byte. */
  private final class Arrival extends ChannelInboundHandlerAdapter {
    private final SocketChannel channel;
    private InetSocketAddress remote;
    private final PendingLogins.Login login;
    private @Nullable AcceptedClient client;

    Arrival(SocketChannel channel) {
      this.channel = channel;
      this.remote = channel.remoteAddress();
      this.login = pending.add(channel.eventLoop(), this::overdue);
      var _ = channel.closeFuture().addListener(_ -> login.release());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      remote = ProxyHeader.client(channel).orElse(remote);
      if (tlsContext != null && bytes.getByte(bytes.readerIndex()) == NodeTls.HANDSHAKE_BYTE) {
        queueHandshake(context, tlsContext, bytes);
        return;
      }
      if (acceptsPlaintext) {
        protocol.serve(client(null));
      } else {
        protocol.rejectPlaintext(client(null));
      }
      context.fireChannelRead(bytes); // The end of the pipeline releases what nothing reads.
      context.pipeline().remove(this);
    }

    private void queueHandshake(ChannelHandlerContext context, SslContext engines, ByteBuf hello) {
      channel.config().setAutoRead(false);
      HandshakeQueue queue = handshakes.computeIfAbsent(channel.eventLoop(), HandshakeQueue::new);
      Runnable start = () -> startHandshake(context, engines, hello);
      queue.add(start);
      var _ =
          channel
              .closeFuture()
              .addListener(_ -> {
                if (queue.remove(start)) {
                  hello.release();
                }
              });
    }

    private void startHandshake(ChannelHandlerContext context, SslContext engines, ByteBuf hello) {
      try {
        channel.config().setAutoRead(true);
        SslHandler tls = engines.newHandler(channel.alloc());
        tls.setHandshakeTimeoutMillis(NodeTls.HANDSHAKE_MILLIS_MAX);
        tls.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS_MAX);
        channel.pipeline().addLast(tls, new TlsFailures(this));
        protocol.serve(client(tls));
      } catch (RuntimeException e) {
        hello.release();
        exceptionCaught(context, e);
        return;
      }
      context.fireChannelRead(hello).fireChannelReadComplete();
      context.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = channel.close();
    }

    AcceptedClient client(@Nullable SslHandler tls) {
      int connectionsMax = broker.limits().connectionsMax();
      BrokerConnection connection = broker.connect(listener, host());
      Runnable remove =
          broker.sockets().add(connection, remote.getPort(), tls != null, this::closeSocket);
      var _ = channel.closeFuture().addListener(_ -> remove.run());
      // Operators need the console and the metrics of a full node.
      Supplier<Optional<BrokerError>> heapShortage =
          listener.equals("http") ? Optional::empty : broker::heapShortage;
      client =
          new AcceptedClient(channel, connection, tls, login, log, connectionsMax, heapShortage);
      return client;
    }

    void close(String reason) {
      log.closed(host(), "", reason, null);
      closeSocket();
    }

    private String host() {
      return remote.getAddress().getHostAddress();
    }

    private void closeSocket() {
      var _ = channel.close();
    }

    private void overdue(String reason) {
      if (!channel.isActive()) {
        return;
      }
      if (client == null) {
        close(reason);
      } else {
        client.overdue(reason);
      }
    }
  }

  /** Logs a TLS error as the client's mistake, without a stack trace. */
  private static final class TlsFailures extends ChannelInboundHandlerAdapter {
    private final Arrival connection;

    TlsFailures(Arrival connection) {
      this.connection = connection;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (cause.getCause() instanceof SSLException failure) {
        String reason = PrintableText.of(String.valueOf(failure.getMessage()), REASON_LENGTH_MAX);
        connection.close("TLS failed: " + reason);
      } else {
        context.fireExceptionCaught(cause);
      }
    }
  }
}
