package dev.funes.server.grpc.transport;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerConnection;
import dev.funes.broker.ConnectionLogins;
import dev.funes.server.grpc.tls.TransportSockets;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCall;
import io.grpc.ServerTransportFilter;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one gRPC transport.
 *
 * @param relays carries the streams that are relayed to other nodes without decoding
 * @param unlist removes the connection from the list of connections
 */
public record ClientConnection(
    BrokerConnection connection, PeerChannels relays, ConnectionLogins logins, Runnable unlist) {
  private static final Attributes.Key<ClientConnection> ATTRIBUTE =
      Attributes.Key.create("funes-connection");

  static ClientConnection of(ServerCall<?, ?> call) {
    return Objects.requireNonNull(call.getAttributes().get(ATTRIBUTE));
  }

  /** Opens and closes a broker connection for each transport. */
  public static ServerTransportFilter filter(Broker broker, Supplier<PeerChannels> relays) {
    return new ServerTransportFilter() {
      @Override
      public Attributes transportReady(Attributes attributes) {
        SocketAddress remote = TransportSockets.client(attributes);
        String host =
            remote instanceof InetSocketAddress address && address.getAddress() != null
                ? address.getAddress().getHostAddress()
                : "";
        BrokerConnection connection = broker.connect("grpc", host);
        int port = remote instanceof InetSocketAddress address ? address.getPort() : 0;
        boolean tls = attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null;
        Runnable unlist =
            broker.sockets().add(connection, port, tls, () -> TransportSockets.abort(attributes));
        return attributes.toBuilder()
            .set(
                ATTRIBUTE,
                new ClientConnection(
                    connection, relays.get(), new ConnectionLogins(broker, connection), unlist))
            .build();
      }

      @Override
      public void transportTerminated(@Nullable Attributes attributes) {
        ClientConnection client = attributes == null ? null : attributes.get(ATTRIBUTE);
        if (client != null) {
          client.unlist.run();
          client.relays.close();
          client.connection.close();
        }
      }
    };
  }
}
