package dev.funes.server.grpc.service;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.NodeSecurity;
import dev.funes.proto.v1.IdentityServiceGrpc;
import dev.funes.security.proxy.TrustedProxies;
import dev.funes.security.tls.NodeTls;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.grpc.peer.IdentityService;
import dev.funes.server.grpc.transport.CallGate;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Holds the client port while a node waits for the others. It gives them the node's identity, and
 * tells clients that the node is unavailable.
 */
public final class WaitingServer implements AutoCloseable {
  private final Server server;

  public WaitingServer(
      List<String> hosts,
      int port,
      ApiLimits limits,
      @Nullable NodeSecurity security,
      IdentityService service)
      throws IOException {
    server =
        GrpcListener.transport(hosts, port, limits, security, TrustedProxies.NONE, null)
            .addService(service)
            .fallbackHandlerRegistry(
                new HandlerRegistry() {
                  @Override
                  public ServerMethodDefinition<?, ?> lookupMethod(
                      String name, @Nullable String authority) {
                    return ServerMethodDefinition.create(
                        IdentityServiceGrpc.getIdentifyMethod().toBuilder()
                            .setFullMethodName(name)
                            .build(),
                        (call, _) -> reject(call));
                  }
                })
            .intercept(
                new ServerInterceptor() {
                  @Override
                  public <Q, R> ServerCall.Listener<Q> interceptCall(
                      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                    return security == null || isNode(call, security.tls())
                        ? next.startCall(call, headers)
                        : reject(call);
                  }
                })
            .build()
            .start();
  }

  private static boolean isNode(ServerCall<?, ?> call, NodeTls tls) {
    SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    if (session == null) {
      return tls.mode().acceptsPlaintext();
    }
    try {
      X509Certificate[] chain =
          Stream.of(session.getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toArray(X509Certificate[]::new);
      ((X509TrustManager) tls.nodeTrustManager())
          .checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
      return true;
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      return false;
    }
  }

  private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call) {
    return CallGate.reject(
        call,
        BrokerErrors.unavailable(
            "the node is waiting for other nodes before it starts; its log names them"));
  }

  @Override
  public void close() {
    GrpcListener.stop(server);
  }
}
