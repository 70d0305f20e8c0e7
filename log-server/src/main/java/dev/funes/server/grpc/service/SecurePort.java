package dev.funes.server.grpc.service;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.quota.PendingLogins;
import dev.funes.raft.paths.PathEcho;
import dev.funes.security.proxy.TrustedProxies;
import dev.funes.security.tls.NodeTls;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.grpc.tls.PendingConnections;
import dev.funes.server.grpc.tls.TlsPort;
import dev.funes.server.grpc.transport.CallGate;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Sets up the gRPC port of a node that has security enabled. */
final class SecurePort {

  private SecurePort() {}

  /** The interceptors that are added to the result run before a call counts as authenticated. */
  static NettyServerBuilder builder(
      InetSocketAddress address,
      NodeTls tls,
      ApiLimits limits,
      TrustedProxies proxies,
      @Nullable PathEcho echo) {
    PendingLogins pending = PendingLogins.of(limits.connectionsMax());
    return NettyServerBuilder.forAddress(address, TlsPort.credentials(tls, pending, proxies, echo))
        .intercept(new ConfirmConnection());
  }

  /** Must be added last, so that it runs first. */
  static ServerInterceptor rejectPlaintext() {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null) {
          return next.startCall(call, headers);
        }
        return CallGate.reject(
            call,
            BrokerErrors.unauthenticated("the node requires TLS, but the connection is plaintext"));
      }
    };
  }

  private static final class ConfirmConnection implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      if (!HealthGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
        PendingConnections.authenticated(call.getAttributes());
      }
      return next.startCall(call, headers);
    }
  }
}
