package dev.funes.broker.move;

import dev.funes.cluster.PartitionId;
import dev.funes.proto.v1.ReportMoveResponse;
import java.util.function.LongConsumer;

/** How far this node has copied a partition. The copying thread writes it, and any thread reads. */
final class MoveProgress {
  private static final String LOSING =
      "the partition is written faster than the cluster can copy it";

  private final Backlog backlog = new Backlog();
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

  Backlog backlog() {
    return backlog;
  }

  ReportMoveResponse report() {
    ReportMoveResponse last = report;
    return last.getProblem().isEmpty() && backlog.isLosing()
        ? last.toBuilder().setProblem(LOSING).build()
        : last;
  }

  /**
   * An attempt that only catches up with new writes keeps the problem, because it has not got
   * further than one that failed in a later step.
   */
  void copied(long bytes, long remainingBytes, long totalBytes) {
    counter.accept(bytes);
    report =
        ReportMoveResponse.newBuilder()
            .setTotalBytes(Math.max(totalBytes, remainingBytes))
            .setRemainingBytes(remainingBytes)
            .setProblem(remainingBytes > 0 ? "" : report.getProblem())
            .build();
  }

  /** Returns false if the last attempt failed in the same way, and there was no progress since. */
  boolean failed(String problem) {
    ReportMoveResponse before = report;
    report = before.toBuilder().setProblem(problem).build();
    return !before.getProblem().equals(problem);
  }
}
