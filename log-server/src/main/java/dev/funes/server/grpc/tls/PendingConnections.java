package dev.funes.server.grpc.tls;

import dev.funes.broker.quota.PendingLogins;
import io.grpc.Attributes;
import io.netty.channel.Channel;

/** Applies {@link PendingLogins} to gRPC, where the first authenticated call is the login. */
public final class PendingConnections {
  private static final Attributes.Key<PendingLogins.Login> ATTRIBUTE =
      Attributes.Key.create("funes-pending");

  private PendingConnections() {}

  /** Lifts the limits from the connection that has these transport attributes. */
  public static void authenticated(Attributes transport) {
    PendingLogins.Login login = transport.get(ATTRIBUTE);
    if (login != null) {
      login.release();
    }
  }

  /** Registers a new connection, and returns its transport attributes. */
  static Attributes add(PendingLogins pending, Channel channel, Attributes transport) {
    PendingLogins.Login login =
        pending.add(channel.eventLoop(), _ -> TransportSockets.abort(channel));
    var _ = channel.closeFuture().addListener(_ -> login.release());
    return transport.toBuilder().set(ATTRIBUTE, login).build();
  }
}
