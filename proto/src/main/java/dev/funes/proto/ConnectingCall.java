package dev.funes.proto;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A call that fails unless its connection is established in time. The system of a frozen node
 * completes the TCP handshake. gRPC then waits for the node's HTTP/2 settings without a timeout and
 * without keepalive pings, so a call without a deadline would never end.
 */
final class ConnectingCall<Q, R> extends ForwardingClientCall<Q, R> {
  /** The same as Netty's limit on a TLS handshake. */
  private static final int SECONDS_MAX = 10;

  private static final Status TIMED_OUT =
      Status.UNAVAILABLE.withDescription(
          "the node did not complete the connection within " + SECONDS_MAX + " s");

  private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
  private final AbortableCall<Q, R> call;

  ConnectingCall(Channel channel, MethodDescriptor<Q, R> method, CallOptions options) {
    this.call =
        new AbortableCall<>(
            channel.newCall(method, options.withStreamTracerFactory(new StreamWatch())));
  }

  @Override
  protected ClientCall<Q, R> delegate() {
    return call;
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    call.start(
        new SimpleForwardingClientCallListener<>(listener) {
          @Override
          public void onClose(Status status, Metadata trailers) {
            timedOut.complete(false);
            super.onClose(timedOut.join() ? TIMED_OUT : status, trailers);
          }
        },
        headers);
    var unused =
        timedOut
            .completeOnTimeout(true, SECONDS_MAX, TimeUnit.SECONDS)
            .thenAccept(late -> {
              if (late) {
                call.abort("the connection timed out");
              }
            });
  }

  /** gRPC creates the stream once the connection is established. */
  private final class StreamWatch extends ClientStreamTracer.Factory {
    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sent) {
          timedOut.complete(false);
        }
      };
    }
  }
}
