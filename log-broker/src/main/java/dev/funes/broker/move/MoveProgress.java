package dev.funes.broker.move;

import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.ReportMoveResponse;
import java.util.function.LongConsumer;

/** How far this node has copied a partition. The copying thread writes it, and any thread reads. */
final class MoveProgress {
  private final PartitionId partition;
  private final LongConsumer counter;
  private volatile ReportMoveResponse report = ReportMoveResponse.getDefaultInstance();

  /**
   * @param counter receives the size of each chunk
   */
  MoveProgress(PartitionId partition, LongConsumer counter) {
    this.partition = partition;
    this.counter = counter;
  }

  PartitionId partition() {
    return partition;
  }

  ReportMoveResponse report() {
    return report;
  }

  void copied(long bytes, long remainingBytes, long totalBytes) {
    counter.accept(bytes);
    report =
        ReportMoveResponse.newBuilder()
            .setTotalBytes(Math.max(totalBytes, remainingBytes))
            .setRemainingBytes(remainingBytes)
            .build();
  }

  /** Returns false if the last attempt failed in the same way, and nothing was copied since. */
  boolean failed(String problem) {
    ReportMoveResponse before = report;
    report = before.toBuilder().setProblem(problem).build();
    return !before.getProblem().equals(problem);
  }
}
