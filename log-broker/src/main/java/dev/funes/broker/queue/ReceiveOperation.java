package dev.funes.broker.queue;

import dev.funes.broker.Retry;
import dev.funes.broker.quota.FetchBytes;
import dev.funes.concurrent.Futures;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.Holding;
import dev.funes.proto.v1.LeaseRecordsRequest;
import dev.funes.proto.v1.LeaseRecordsResponse;
import dev.funes.proto.v1.QueueParts;
import dev.funes.proto.v1.ReceiveRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request for records, which may involve several leaders. Its steps never overlap. A lease call
 * is safe to repeat, because the records of a lost response are delivered again when their leases
 * end.
 */
final class ReceiveOperation {
  /** A call that may lease is never cancelled, so this limits how long it outlives its client. */
  private static final long LEASE_WAIT_MILLIS_MAX = 2_000;

  private static final long FAILURE_PAUSE_MILLIS = 100;

  private final ReceiveRequest request;
  private final Function<LeaseRecordsRequest, CompletableFuture<LeaseRecordsResponse>> lease;
  private final Retry retry;
  private final LeaseMemory memory;
  private volatile QueueLayout layout;
  private volatile List<QueueParts> parts;

  /**
   * @param lease makes one call to a leader; cancelling its result ends the wait
   */
  ReceiveOperation(
      QueueLayout layout,
      ReceiveRequest request,
      Function<LeaseRecordsRequest, CompletableFuture<LeaseRecordsResponse>> lease,
      FetchBytes buffered,
      Retry retry) {
    this.memory = new LeaseMemory(buffered, retry);
    this.layout = layout;
    this.request = request;
    this.lease = lease;
    this.retry = retry;
    this.parts = shuffledParts(layout, request);
  }

  /** In random order, so that one busy partition cannot starve the others. */
  private static List<QueueParts> shuffledParts(QueueLayout layout, ReceiveRequest request) {
    List<QueueParts> parts = new ArrayList<>(layout.parts(request.getPartitionsList()));
    Collections.shuffle(parts);
    return parts;
  }

  /** Asks all leaders, wherever the partitions are by now. Only a single leader gets the wait. */
  private CompletableFuture<List<Delivery>> leaseFromAll(long waitMillis, int bytesMax) {
    if (layout.isOutdated()) {
      layout = layout.current();
      parts = shuffledParts(layout, request);
    }
    return leaseFrom(0, parts.size() == 1 ? waitMillis : 0, bytesMax, new ArrayList<>(), null);
  }

  static int bytes(List<Delivery> deliveries) {
    return deliveries.stream().mapToInt(Delivery::getSerializedSize).sum();
  }

  /** Must follow the end of the operation, once the listener has taken over its records. */
  void releaseMemory() {
    memory.release();
  }

  /** Leases the records that are available now. */
  CompletableFuture<List<Delivery>> now(int bytesMax) {
    return retry.idempotent(() -> leaseFromAll(0, bytesMax));
  }

  /**
   * Leases records, and waits for the first one as long as the request allows.
   *
   * @param caller completes when the caller has gone, which ends the wait
   */
  CompletableFuture<List<Delivery>> waiting(int bytesMax, CompletableFuture<?> caller) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.getWaitMillis());
    return until(deadline, bytesMax, caller);
  }

  /**
   * Waits until a leader announces a record. The result is also true soon after a leader has
   * failed, so that the caller tries again. Cancelling it ends the wait.
   */
  CompletableFuture<Boolean> available(long waitMillis) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    List<CompletableFuture<LeaseRecordsResponse>> calls =
        parts.stream().map(each -> lease.apply(call(each, waitMillis).build())).toList();
    List<CompletableFuture<Void>> watches = new ArrayList<>();
    for (CompletableFuture<LeaseRecordsResponse> call : calls) {
      watches.add(
          call.thenApply(LeaseRecordsResponse::getAvailable)
              .exceptionallyCompose(_ -> retry.pause(FAILURE_PAUSE_MILLIS).thenApply(_ -> true))
              .thenAccept(available -> {
                if (available) {
                  result.complete(true);
                }
              }));
    }
    var _ = Futures.allEnded(watches).thenRun(() -> result.complete(false));
    var _ = result.whenComplete((_, _) -> calls.forEach(Futures::cancel));
    return result;
  }

  private CompletableFuture<List<Delivery>> until(
      long deadline, int bytesMax, CompletableFuture<?> caller) {
    boolean oneLeader = parts.size() == 1;
    long wait = oneLeader ? Math.min(millisUntil(deadline), LEASE_WAIT_MILLIS_MAX) : 0;
    return retry
        .idempotent(() -> leaseFromAll(wait, bytesMax))
        .thenCompose(deliveries -> {
          if (!deliveries.isEmpty() || millisUntil(deadline) == 0 || caller.isDone()) {
            return CompletableFuture.completedFuture(deliveries);
          }
          CompletableFuture<?> next = oneLeader ? retry.pause(0) : available(millisUntil(deadline));
          var _ = caller.whenComplete((_, _) -> Futures.cancel(next));
          return next.thenCompose(_ -> retry.pause(0))
              .thenCompose(_ -> until(deadline, bytesMax, caller));
        });
  }

  /** Asks the leaders in turn. A failure counts only if no other leader has a record. */
  private CompletableFuture<List<Delivery>> leaseFrom(
      int index,
      long waitMillis,
      int bytesLeft,
      List<Delivery> leased,
      @Nullable Throwable failed) {
    int recordsLeft = Math.max(1, request.getRecordsMax()) - leased.size();
    boolean isAlone = !leased.isEmpty() && leased.getFirst().getAlone();
    if (index == parts.size() || recordsLeft <= 0 || bytesLeft <= 0 || isAlone) {
      return leased.isEmpty() && failed != null
          ? CompletableFuture.failedFuture(failed)
          : CompletableFuture.completedFuture(leased);
    }
    CompletableFuture<LeaseRecordsResponse> call =
        lease.apply(
            call(parts.get(index), waitMillis)
                .setRecordsMax(recordsLeft)
                .setBytesMax(bytesLeft)
                .setRecordBytesMax(memory.recordBytesMax())
                .setHolding(
                    leased.isEmpty() && !request.getBesideOthers()
                        ? Holding.HOLDING_NOTHING
                        : Holding.HOLDING_RECORDS)
                .build());
    return Futures.ended(call)
        .thenCompose(_ -> {
          if (call.isCompletedExceptionally()) {
            releaseIfEmpty(leased);
            return leaseFrom(index + 1, 0, bytesLeft, leased, call.exceptionNow());
          }
          List<Delivery> more = call.join().getDeliveriesList();
          leased.addAll(more);
          releaseIfEmpty(leased);
          int declinedBytes = call.join().getDeclinedBytes();
          if (leased.isEmpty() && declinedBytes > 0) {
            return memory
                .reserve(declinedBytes)
                .thenCompose(_ -> leaseFrom(index, 0, bytesLeft, leased, failed));
          }
          return leaseFrom(index + 1, 0, bytesLeft - bytes(more), leased, failed);
        });
  }

  private void releaseIfEmpty(List<Delivery> leased) {
    if (leased.isEmpty()) {
      memory.release();
    }
  }

  private LeaseRecordsRequest.Builder call(QueueParts to, long waitMillis) {
    return LeaseRecordsRequest.newBuilder()
        .setParts(to)
        .setWaitMillis(waitMillis)
        .setLeaseMillis(request.getLeaseMillis())
        .setBatchKeys(request.getBatchKeys())
        .setSharedLease(request.getSharedLease())
        .setTransferLease(request.getTransferLease())
        .setTrackFirstDelivery(request.getTrackFirstDelivery())
        .setCountReady(request.getCountReady() && layout.parts().size() == 1)
        .addAllPartitions(layout.among(request.getPartitionsList(), to));
  }

  private static long millisUntil(long deadline) {
    return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
  }
}
