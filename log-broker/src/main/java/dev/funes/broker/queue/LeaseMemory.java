package dev.funes.broker.queue;

import dev.funes.broker.ResponseMemory;
import dev.funes.broker.Retry;
import dev.funes.broker.quota.FetchBytes;
import dev.funes.broker.quota.LargeRequests;
import java.util.concurrent.CompletableFuture;

/**
 * The memory that one receive reserves before it leases a large record. Its steps never overlap.
 */
final class LeaseMemory {
  private static final long WAIT_MILLIS_MAX = 10_000;

  private final FetchBytes buffered;
  private final Retry retry;
  private int reservedBytes;
  private long waitedMillis;

  LeaseMemory(FetchBytes buffered, Retry retry) {
    this.buffered = buffered;
    this.retry = retry;
  }

  /** Leaves a margin, because another consumer may take the announced record first. */
  int recordBytesMax() {
    return LargeRequests.BYTES_MIN + reservedBytes;
  }

  /** Replaces the reservation. Fails with a retriable error if the memory stays taken. */
  CompletableFuture<Void> reserve(int bytes) {
    release();
    if (buffered.tryReserve(bytes)) {
      reservedBytes = bytes;
      return CompletableFuture.completedFuture(null);
    }
    waitedMillis += FetchBytes.LARGE_RETRY_MILLIS;
    return waitedMillis > WAIT_MILLIS_MAX
        ? CompletableFuture.failedFuture(ResponseMemory.exhausted())
        : retry.pause(FetchBytes.LARGE_RETRY_MILLIS).thenCompose(_ -> reserve(bytes));
  }

  void release() {
    buffered.released(reservedBytes);
    reservedBytes = 0;
  }
}
