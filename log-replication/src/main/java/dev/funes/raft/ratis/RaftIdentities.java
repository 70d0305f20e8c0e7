package dev.funes.raft.ratis;

import dev.funes.cluster.NodeId;
import dev.funes.identity.IdentityText;
import dev.funes.identity.LocalIdentity;
import dev.funes.identity.RejectedPeerException;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Checks the identities of both ends of each call on the Raft port, before Ratis gets a request or
 * a response.
 */
public final class RaftIdentities implements ServerInterceptor {
  private static final Metadata.Key<String> IDENTITY = key(IdentityText.HEADER);
  private static final Metadata.Key<String> RECEIVER = key("funes-to-node");
  private static final Metadata.Key<String> REJECTED = key("funes-identity-rejected");

  private final LocalIdentity identity;

  public RaftIdentities(LocalIdentity identity) {
    this.identity = identity;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    String self = identity.current().identity().id().toString();
    if (headers.containsKey(RECEIVER) && !self.equals(headers.get(RECEIVER))) {
      return reject(call, "this address belongs to node " + self);
    }
    NodeId peer;
    try {
      peer = identity.admit(headers.get(IDENTITY), /* isRaft= */ true);
    } catch (RejectedPeerException e) {
      return reject(call, e.getMessage());
    }

    String own = identity.headerFor(peer);
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void sendHeaders(Metadata response) {
            response.put(IDENTITY, own);
            super.sendHeaders(response);
          }
        },
        headers);
  }

  /** To Ratis, a foreign node is one that is down. */
  private static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, @Nullable String reason) {
    Metadata trailers = new Metadata();
    trailers.put(REJECTED, "1");
    call.close(Status.UNAVAILABLE.withDescription(reason), trailers);
    return new ServerCall.Listener<>() {};
  }

  ClientInterceptor callsTo(NodeId peer) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(ClientCall.Listener<A> listener, Metadata headers) {
            headers.put(IDENTITY, identity.headerFor(peer));
            headers.put(RECEIVER, peer.toString());
            super.start(new CheckedResponses<>(this, listener), headers);
          }
        };
      }
    };
  }

  private final class CheckedResponses<A> extends SimpleForwardingClientCallListener<A> {
    private final ClientCall<?, A> call;
    private @Nullable Status rejection;

    CheckedResponses(ClientCall<?, A> call, ClientCall.Listener<A> listener) {
      super(listener);
      this.call = call;
    }

    @Override
    public void onHeaders(Metadata headers) {
      try {
        identity.admit(headers.get(IDENTITY), /* isRaft= */ true);
        super.onHeaders(headers);
      } catch (RejectedPeerException e) {
        rejection = Status.UNAVAILABLE.withDescription(e.getMessage());
        call.cancel(e.getMessage(), null);
      }
    }

    @Override
    public void onMessage(A message) {
      if (rejection == null) {
        super.onMessage(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (trailers.containsKey(REJECTED)) {
        identity.countRejection();
      }
      super.onClose(rejection == null ? status : rejection, trailers);
    }
  }
}
