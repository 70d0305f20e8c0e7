package dev.funes.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.BooleanSupplier;

/**
 * Gives a call whose TLS handshake failed a status that names the cause. One misconfigured node
 * counts as unreachable. The failure is permanent once no other node is left to try.
 */
final class TlsFailureInterceptor implements ClientInterceptor {
  private final ServerAddress node;
  private final ClientSecurity security;
  private final NodeConnections connections;
  private final BooleanSupplier fallBack;

  /**
   * @param fallBack returns true if the next channel will use another TLS provider
   */
  TlsFailureInterceptor(
      ServerAddress node,
      ClientSecurity security,
      NodeConnections connections,
      BooleanSupplier fallBack) {
    this.fallBack = fallBack;
    this.node = node;
    this.security = security;
    this.connections = connections;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(status.getCause() == null ? status : explained(status), trailers);
              }
            },
            headers);
      }
    };
  }

  private Status explained(Status status) {
    String explanation = TlsFailures.explain(status.getCause(), node, security);
    if ((explanation != null || TlsFailures.isRejectedHandshake(status.getCause()))
        && fallBack.getAsBoolean()) {
      String reason =
          explanation == null ? "the TLS handshake with " + node + " failed" : explanation;
      return Status.UNAVAILABLE.withCause(new NotAcceptedException(reason, status.getCause()));
    }
    if (explanation == null) {
      return status;
    }
    boolean isPermanent = connections.handshakeFailed(node);
    return (isPermanent ? Status.UNAUTHENTICATED : Status.UNAVAILABLE)
        .withCause(new NotAcceptedException(explanation, status.getCause()));
  }
}
