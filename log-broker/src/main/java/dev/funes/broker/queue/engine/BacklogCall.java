package dev.funes.broker.queue.engine;

import dev.funes.proto.v1.DescribePartsResponse;
import java.util.Map;

/** Describes only the partitions, for a node that decides whether a message fits. */
final class BacklogCall extends QueueCall<DescribeCall.Description> {
  BacklogCall() {
    super(Phase.READ);
  }

  @Override
  boolean run(QueueStateMachine machine, QueueStep step) {
    boolean changing = step.isUnfinished() || machine.waiters().spareCredit(step) > 0;
    machine.respond(
        this,
        new DescribeCall.Description(
            machine.figures(),
            Map.of(),
            DescribePartsResponse.Parts.newBuilder().setChanging(changing).build()));
    return true;
  }

  /** The engine confirms its leadership once for all queues of a request. */
  @Override
  boolean needsLeadership() {
    return false;
  }
}
