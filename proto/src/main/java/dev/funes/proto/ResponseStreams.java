package dev.funes.proto;

import io.grpc.stub.ClientCallStreamObserver;

/** Ends calls whose responses are requested manually. */
public final class ResponseStreams {
  private ResponseStreams() {}

  /**
   * Cancels a call and releases the responses that were not requested. The observer may still
   * receive them, and must ignore them.
   *
   * <p>Cancelling alone has no effect once the connection has closed. gRPC then keeps the pooled
   * buffers of those responses until they are requested, and garbage collection does not free them.
   */
  public static void cancel(ClientCallStreamObserver<?> call, String reason) {
    call.cancel(reason, null);
    call.request(Integer.MAX_VALUE);
  }
}
