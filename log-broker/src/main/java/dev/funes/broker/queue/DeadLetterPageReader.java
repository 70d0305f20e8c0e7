package dev.funes.broker.queue;

import dev.funes.broker.QueuePeerApi;
import dev.funes.broker.Retry;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.ReadDeadLettersRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads one page of dead letters, partition by partition. Its steps never overlap. */
final class DeadLetterPageReader {
  private static final int RECORDS_DEFAULT = 100;

  /** A page of a queue with many partitions may end early, and even be empty. */
  private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  private final QueuePeerApi leaders;
  private final Retry retry;
  private final QueueLayout layout;
  private final int lastPartition;
  private final long startNanos = System.nanoTime();
  private final ListDeadLettersResponse.Builder page = ListDeadLettersResponse.newBuilder();
  private int recordsLeft;
  private int bytesLeft;

  DeadLetterPageReader(
      QueuePeerApi leaders,
      Retry retry,
      QueueLayout layout,
      int lastPartition,
      int recordsMax,
      int bytesMax) {
    this.leaders = leaders;
    this.retry = retry;
    this.layout = layout;
    this.lastPartition = lastPartition;
    this.recordsLeft = recordsMax == 0 ? RECORDS_DEFAULT : recordsMax;
    this.bytesLeft = bytesMax;
  }

  CompletableFuture<ListDeadLettersResponse> read(QueuePosition from) {
    ReadDeadLettersRequest.Builder request =
        ReadDeadLettersRequest.newBuilder()
            .setFrom(from)
            .setRecordsMax(recordsLeft)
            .setBytesMax(bytesLeft);
    return retry
        .idempotent(() ->
            leaders.deadLetters(
                request.setParts(layout.current().partsOf(from.getPartition())).build()))
        .thenComposeAsync(response -> add(from.getPartition(), response), retry.executor());
  }

  private CompletableFuture<ListDeadLettersResponse> add(
      int partition, ListDeadLettersResponse response) {
    page.addAllDeadLetters(response.getDeadLettersList());
    recordsLeft -= response.getDeadLettersCount();
    bytesLeft -= response.getSerializedSize();
    if (response.hasNext()) {
      page.setNext(response.getNext());
    } else if (partition < lastPartition && partition + 1 < layout.partitionCount()) {
      QueuePosition next = QueuePosition.newBuilder().setPartition(partition + 1).build();
      if (recordsLeft > 0 && bytesLeft > 0 && System.nanoTime() - startNanos < NANOS_MAX) {
        return read(next);
      }
      page.setNext(next);
    }
    return CompletableFuture.completedFuture(page.build());
  }
}
