package dev.funes.server.grpc.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs failed TLS handshakes, at most one a minute. Thread-safe. */
final class HandshakeFailures {
  private static final Logger LOG = LoggerFactory.getLogger(HandshakeFailures.class);
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int REASON_LENGTH_MAX = 200;

  private long nextNanos = System.nanoTime();
  private long suppressed;

  void watch(Channel channel, SslHandler handler) {
    SocketAddress remote = channel.remoteAddress();
    var _ =
        handler
            .handshakeFuture()
            .addListener(handshake -> {
              if (handshake.cause() instanceof SSLException failure) {
                report(remote, failure);
              }
            });
  }

  private synchronized void report(SocketAddress remote, SSLException failure) {
    long now = System.nanoTime();
    if (now - nextNanos < 0) {
      suppressed++;
      return;
    }
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    // The reason may quote what the client sent.
    String reason = String.valueOf(root.getMessage()).replaceAll("[^ -~]", "?");
    LOG.warn(
        "TLS handshake with {} on the gRPC port failed: {}{}",
        remote,
        reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)),
        suppressed == 0 ? "" : " (" + suppressed + " more failed since the last warning)");
    nextNanos = now + INTERVAL_NANOS;
    suppressed = 0;
  }
}
