package dev.funes.broker.queue;

import dev.funes.proto.v1.PeekPartitionRequest;
import dev.funes.proto.v1.PeekQueueRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.QueuePosition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads one page of waiting or leased records, partition by partition. Its steps never overlap. */
final class PeekPageReader {
  private static final int RECORDS_DEFAULT = 100;
  private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private final NodeQueues node;
  private final QueueLayout layout;
  private final PeekQueueRequest wanted;
  private final int recordsMax;
  private final long startNanos = System.nanoTime();
  private final PeekQueueResponse.Builder page;
  private int bytesLeft;

  PeekPageReader(NodeQueues node, QueueLayout layout, PeekQueueRequest wanted, int bytesMax) {
    this.wanted = wanted;
    this.node = node;
    this.layout = layout;
    this.recordsMax = wanted.getRecordsMax() == 0 ? RECORDS_DEFAULT : wanted.getRecordsMax();
    this.page = PeekQueueResponse.newBuilder().setTopic(layout.queue().getTopic());
    this.bytesLeft = bytesMax;
  }

  CompletableFuture<PeekQueueResponse> read(QueuePosition from) {
    PeekPartitionRequest.Builder request =
        PeekPartitionRequest.newBuilder()
            .setFrom(from)
            .setLeased(wanted.getLeased())
            .setHolder(wanted.getHolder())
            .setRecordsMax(recordsMax - page.getRecordsCount())
            .setBytesMax(bytesLeft);
    return node.retry
        .idempotent(() ->
            node.leaders.peek(
                request.setParts(layout.current().partsOf(from.getPartition())).build()))
        .thenComposeAsync(part -> add(from.getPartition(), part), node.retry.executor());
  }

  private CompletableFuture<PeekQueueResponse> add(int partition, PeekQueueResponse part) {
    page.addAllRecords(part.getRecordsList());
    bytesLeft -= part.getSerializedSize();
    QueuePosition next =
        part.hasNext()
            ? part.getNext()
            : QueuePosition.newBuilder().setPartition(partition + 1).build();
    if (next.getPartition() == layout.partitionCount()) {
      return CompletableFuture.completedFuture(page.build());
    }
    boolean hasRoom = page.getRecordsCount() < recordsMax && bytesLeft > 0;
    return hasRoom && System.nanoTime() - startNanos < NANOS_MAX
        ? read(next)
        : CompletableFuture.completedFuture(page.setNext(next).build());
  }
}
