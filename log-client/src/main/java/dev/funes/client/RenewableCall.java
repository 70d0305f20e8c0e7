package dev.funes.client;

import dev.funes.proto.AbortableCall;
import dev.funes.proto.v1.ProduceResponse;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * A call that ends with a transient failure if a node rejects a token or certificate that has been
 * renewed since. The retry then uses the new one.
 */
final class RenewableCall<Q, R> extends AbortableCall<Q, R> {
  /** The token or certificate that a call has presented. */
  interface Presented {
    /** Called after a rejection. Returns whether there is a newer one to try. */
    boolean isOutdated();

    default void onAccepted() {}
  }

  private final MethodDescriptor<Q, R> method;
  private final Presented presented;
  private final String reason;

  /**
   * @param kind {@code token} or {@code certificate}
   */
  RenewableCall(
      ClientCall<Q, R> call, MethodDescriptor<Q, R> method, String kind, Presented presented) {
    super(call);
    this.method = method;
    this.presented = presented;
    this.reason = "the " + kind + " has expired";
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    super.start(
        new SimpleForwardingClientCallListener<>(listener) {

          @Override
          public void onMessage(R message) {
            if (!isAborted() && rejectsCredentials(message) && presented.isOutdated()) {
              abort(reason);
            }
            if (!isAborted()) {
              super.onMessage(message);
            }
          }

          @Override
          public void onHeaders(Metadata received) {
            presented.onAccepted();
            super.onHeaders(received);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (isAborted()
                || (status.getCode() == Status.Code.UNAUTHENTICATED && presented.isOutdated())) {
              super.onClose(retry(), new Metadata());
            } else {
              super.onClose(status, trailers);
            }
          }
        },
        headers);
  }

  /** A node rejects each batch with expired credentials until it ends the stream. */
  private static boolean rejectsCredentials(Object message) {
    return message instanceof ProduceResponse response
        && response.getError().getCode() == dev.funes.proto.v1.ErrorCode.UNAUTHENTICATED;
  }

  /** The requests that were in flight on a stream may have been executed. */
  private Status retry() {
    return method.getType().clientSendsOneMessage()
        ? Status.UNAVAILABLE.withCause(new NotAcceptedException(reason, null))
        : Status.UNAVAILABLE.withDescription(reason);
  }
}
