package dev.funes.broker.queue.engine;

import dev.funes.group.ClassicRecord.Phase;
import dev.funes.proto.v1.ForwardingReport;
import dev.funes.proto.v1.ReportForwardingResponse;

/** Counts what a gateway has dropped for a part, and notes why its dead letters stay. */
final class ReportCall extends QueueCall<ReportForwardingResponse> {
  private final ForwardingReport report;

  ReportCall(ForwardingReport report) {
    super(Phase.ORDERED);
    this.report = report;
  }

  @Override
  boolean run(QueueStateMachine shard, QueueStep step) {
    QueuePartitionState part = shard.part(report.getPartition());
    if (part != null) {
      for (DropReason reason : DropReason.values()) {
        part.countDropped(reason, report.getDroppedOrDefault(reason.label(), 0));
      }
      step.storeHeads();
      if (report.hasProblem()) {
        part.dead().setForwardingProblem(report.getProblem());
      }
    }
    step.answer(this, ReportForwardingResponse.getDefaultInstance());
    return true;
  }
}
