package dev.funes.server.grpc.transport;

import dev.funes.broker.BrokerErrors;
import dev.funes.identity.LocalIdentity;
import dev.funes.identity.RejectedPeerException;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** Rejects calls from nodes with another history. It must run after {@link CallGate}. */
public final class IdentityGate implements ServerInterceptor {
  private final LocalIdentity identity;

  public IdentityGate(LocalIdentity identity) {
    this.identity = identity;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String method = call.getMethodDescriptor().getFullMethodName();
    if (NodeHeaders.anyIn(headers) && RpcAccess.DECLARED.get(method) != RpcAccess.ANYONE) {
      String header = headers.get(NodeHeaders.IDENTITY);

      try {
        if (!NodeHeaders.NO_IDENTITY.equals(header)) {
          identity.admit(header, /* isRaft= */ false);
        }
      } catch (RejectedPeerException e) {
        return CallGate.reject(call, BrokerErrors.unavailable(String.valueOf(e.getMessage())));
      }
    }
    return next.startCall(call, headers);
  }
}
