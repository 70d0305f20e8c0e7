package dev.funes.server.grpc.transport;

import dev.funes.broker.Broker;
import dev.funes.broker.Connection;
import dev.funes.broker.Errors;
import dev.funes.broker.RequestContext;
import dev.funes.broker.quota.BrokerLimits;
import dev.funes.cluster.NodeId;
import dev.funes.security.Principal;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Ties a gRPC transport to the broker's {@link Connection}, and admits it with its first call. */
public final class ClientConnection {
  private static final Attributes.Key<ClientConnection> ATTRIBUTE =
      Attributes.Key.create("funes-connection");
  private static final Context.Key<ClientConnection> CURRENT = Context.key("funes-connection");
  private static final Metadata.Key<String> FROM_NODE =
      Metadata.Key.of("funes-from-node", Metadata.ASCII_STRING_MARSHALLER);

  private final Connection connection;
  private final RequestContext fromClient;
  private final RequestContext fromPeer;
  private final Peers relays;

  private ClientConnection(Connection connection, Peers relays) {
    this.connection = connection;
    this.fromClient = RequestContext.ofClient(Principal.ANONYMOUS, connection);
    this.fromPeer = new RequestContext(Principal.ANONYMOUS, connection, true, true);
    this.relays = relays;
  }

  /** The connection of the current call. Valid only on the thread of that call. */
  public static ClientConnection current() {
    ClientConnection connection = CURRENT.get();
    if (connection == null) {
      throw new IllegalStateException("expected the context of a call");
    }
    return connection;
  }

  public RequestContext context(boolean forwarded) {
    return forwarded ? fromPeer : fromClient;
  }

  /** A channel to another node, for streams that are relayed without decoding. */
  public Channel relayChannel(NodeId node) {
    return relays.channel(node);
  }

  /** Opens and closes a broker connection for each transport. */
  public static ServerTransportFilter filter(Broker broker, Supplier<Peers> relays) {
    return new ServerTransportFilter() {
      @Override
      public Attributes transportReady(Attributes attributes) {
        SocketAddress remote = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        String host =
            remote instanceof InetSocketAddress address && address.getAddress() != null
                ? address.getAddress().getHostAddress()
                : "";
        return attributes.toBuilder()
            .set(ATTRIBUTE, new ClientConnection(broker.connect("grpc", host), relays.get()))
            .build();
      }

      @Override
      public void transportTerminated(@Nullable Attributes attributes) {
        ClientConnection client = attributes == null ? null : attributes.get(ATTRIBUTE);
        if (client != null) {
          client.relays.close();
          client.connection.close();
        }
      }
    };
  }

  /** Sets the {@link #current()} connection of a call, or rejects the call if no slot is free. */
  public static ServerInterceptor interceptor(BrokerLimits limits) {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ClientConnection client = call.getAttributes().get(ATTRIBUTE);
        if (client != null
            && !isHealth(call)
            && !client.connection.quota().admit(headers.containsKey(FROM_NODE))) {
          StatusRuntimeException rejection =
              ErrorMapping.status(Errors.tooManyConnections(limits.connectionsMax()));
          call.close(rejection.getStatus(), trailers(rejection));
          return new ServerCall.Listener<>() {};
        }
        Context context = Context.current().withValue(CURRENT, client);
        return Contexts.interceptCall(context, call, headers, next);
      }
    };
  }

  /** Marks calls as coming from a node. */
  static ClientInterceptor namesThisNode() {
    Metadata headers = new Metadata();
    headers.put(FROM_NODE, "1");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /** Health checks need no slot, so that a busy node does not appear dead. */
  private static boolean isHealth(ServerCall<?, ?> call) {
    return HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
  }

  private static Metadata trailers(StatusRuntimeException rejection) {
    Metadata trailers = rejection.getTrailers();
    return trailers == null ? new Metadata() : trailers;
  }
}
