package dev.funes.broker.queue;

import dev.funes.broker.quota.ConnectionThrottle;
import dev.funes.broker.quota.FetchBytes;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.ReceiveRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Applies the principal's fetch quota and the node's limit on buffered responses to deliveries. */
record FetchBudget(ConnectionThrottle throttle, FetchBytes buffered) {
  FetchBudget of(boolean isSpooled) {
    return new FetchBudget(throttle, buffered.of(isSpooled));
  }

  /** The size of the next response. */
  int bytesMax(int wanted) {
    return throttle.responseBytesMax(buffered.chunkBytesMax(wanted));
  }

  /** Never completes if the connection closes first. */
  CompletableFuture<Void> whenAllowed() {
    return throttle.whenAllowed(() -> {});
  }

  /** Waits for the quota, runs the operation with its size limit, and charges its result. */
  CompletableFuture<List<Delivery>> spend(
      ReceiveRequest request, IntFunction<CompletableFuture<List<Delivery>>> operation) {
    int wanted =
        request.getBytesMax() == 0 ? QueueRequests.RESPONSE_BYTES_MAX : request.getBytesMax();
    return whenAllowed()
        .thenCompose(_ -> operation.apply(bytesMax(wanted)))
        .thenApply(deliveries -> {
          throttle.charge(ReceiveOperation.bytes(deliveries));
          return deliveries;
        });
  }
}
