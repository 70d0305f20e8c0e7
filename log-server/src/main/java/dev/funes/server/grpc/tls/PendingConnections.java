package dev.funes.server.grpc.tls;

import io.grpc.Attributes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number and the lifetime of connections that have not yet made an authenticated call.
 * At the limit the oldest one is closed, so idle connections cannot lock out clients or other
 * nodes. Thread-safe.
 */
public final class PendingConnections {
  /** How long a connection may stay open without an authenticated call. */
  public static final Duration LIFETIME = Duration.ofSeconds(30);

  private static final Attributes.Key<Pending> ATTRIBUTE = Attributes.Key.create("funes-pending");

  private final int countMax;
  private final Duration lifetime;
  private final SequencedSet<Pending> open = new LinkedHashSet<>();

  public PendingConnections(int countMax, Duration lifetime) {
    this.countMax = countMax;
    this.lifetime = lifetime;
  }

  /** Lifts the limits from the connection that has these transport attributes. */
  public static void authenticated(Attributes transport) {
    Pending connection = transport.get(ATTRIBUTE);
    if (connection != null && !connection.released) {
      connection.release();
    }
  }

  /** Registers a new connection, and returns its transport attributes. Runs on its event loop. */
  Attributes add(Channel channel, Attributes transport) {
    Pending connection = new Pending(channel);
    synchronized (this) {
      open.add(connection);
      if (open.size() > countMax) {
        Pending oldest = open.removeFirst();
        oldest.channel.eventLoop().execute(oldest::abort);
      }
    }
    Future<?> timeout =
        channel.eventLoop().schedule(connection::abort, lifetime.toMillis(), TimeUnit.MILLISECONDS);
    var _ =
        channel
            .closeFuture()
            .addListener(
                _ -> {
                  timeout.cancel(false);
                  connection.release();
                });
    return transport.toBuilder().set(ATTRIBUTE, connection).build();
  }

  private final class Pending {
    private final Channel channel;
    private volatile boolean released;

    Pending(Channel channel) {
      this.channel = channel;
    }

    void release() {
      released = true;
      synchronized (PendingConnections.this) {
        open.remove(this);
      }
    }

    /** Closes the socket past gRPC's handler, which would wait for open streams to end. */
    void abort() {
      ChannelHandlerContext first = channel.pipeline().firstContext();
      if (!released && first != null) {
        var _ = first.close();
      }
    }
  }
}
