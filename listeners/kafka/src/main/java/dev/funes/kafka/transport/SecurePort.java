package dev.funes.kafka.transport;

import dev.funes.broker.Broker;
import dev.funes.broker.Connection;
import dev.funes.broker.ListenerContext;
import dev.funes.broker.PrintableText;
import dev.funes.broker.quota.PendingLogins;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.security.tls.NodeTls;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections on a node that has security enabled. The first byte tells TLS from plaintext,
 * which is served only during a migration.
 */
final class SecurePort {
  private static final int REASON_LENGTH_MAX = 200;

  /** A client that does not read must not delay the end of its connection for long. */
  private static final int CLOSE_NOTIFY_MILLIS_MAX = 500;

  private final ListenerContext node;
  private final Transport transport;
  private final Consumer<SocketChannel> plaintext;
  private final boolean acceptsPlaintext;
  private final SslContext tlsContext;
  private final PendingLogins pending;

  /**
   * @param plaintext serves a connection as if security were off
   */
  SecurePort(
      ListenerContext node, NodeTls tls, Transport transport, Consumer<SocketChannel> plaintext)
      throws SSLException {
    this.node = node;
    this.transport = transport;
    this.plaintext = plaintext;
    this.acceptsPlaintext = tls.mode().acceptsPlaintext();
    this.tlsContext =
        SslContextBuilder.forServer(tls.keyManager())
            .sslProvider(SslProvider.JDK)
            .trustManager(tls.clientTrustManager())
            .clientAuth(ClientAuth.OPTIONAL)
            .protocols(tls.clientProtocols())
            .ciphers(NodeTls.CIPHER_SUITES)
            .sessionTimeout(NodeTls.SESSION_SECONDS)
            .build();
    this.pending = PendingLogins.of(transport.limits().connectionsMax());
  }

  void accept(SocketChannel channel) {
    channel.pipeline().addLast(new FirstByte(channel));
  }

  private final class FirstByte extends ChannelInboundHandlerAdapter {
    private final SocketChannel channel;
    private final String host;
    private @Nullable TlsLogin login;
    private final PendingLogins.Login pendingLogin;

    FirstByte(SocketChannel channel) {
      this.channel = channel;
      this.host = KafkaServer.host(channel);
      this.pendingLogin = pending.add(channel.eventLoop(), this::overLimit);
      var _ = channel.closeFuture().addListener(_ -> pendingLogin.release());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf bytes = (ByteBuf) message;
      if (bytes.getByte(bytes.readerIndex()) == NodeTls.HANDSHAKE_BYTE) {
        startTls();
      } else if (acceptsPlaintext) {
        pendingLogin.release();
        plaintext.accept(channel);
      } else {
        close("it sent plaintext, but this port requires TLS");
      }
      context.fireChannelRead(bytes); // The end of the pipeline releases what nothing reads.
      context.pipeline().remove(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = channel.close();
    }

    private void startTls() {
      Broker broker = node.broker();
      SslHandler tls = tlsContext.newHandler(channel.alloc());
      tls.setHandshakeTimeoutMillis(NodeTls.HANDSHAKE_MILLIS_MAX);
      tls.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS_MAX);
      Connection connection = broker.connect(KafkaRequest.LISTENER, host);
      login =
          new TlsLogin(
              channel,
              tls,
              broker,
              connection,
              transport.log(),
              node.clock(),
              pendingLogin::release);
      channel
          .pipeline()
          .addLast(tls, new TlsFailures(this), new KafkaConnection(channel, transport, login));
    }

    /** Clients with a certificate may open a connection long before they use it. */
    void overLimit(String reason) {
      if (channel.isActive() && (login == null || !login.identifiesByCertificate())) {
        close(reason);
      }
    }

    void close(String reason) {
      transport.log().closed(host, "", reason, null);
      var _ = channel.close();
    }
  }

  /** Logs a TLS error as the client's mistake, without a stack trace. */
  private static final class TlsFailures extends ChannelInboundHandlerAdapter {
    private final FirstByte connection;

    TlsFailures(FirstByte connection) {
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
