package dev.funes.broker.queue.engine.call;

import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.DescribePartsResponse;

/** Describes only the partitions, for a node that decides whether a message fits. */
public final class BacklogCall extends QueueCall<DescribeCall.Description> {
  public BacklogCall() {
    super(Phase.READ);
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    boolean changing = step.isUnfinished() || machine.waiters().spareCredit(step) > 0;
    machine.respond(
        this,
        new DescribeCall.Description(
            machine.figures(),
            DescribePartsResponse.Parts.newBuilder().setChanging(changing).build()));
    return true;
  }

  /** The engine confirms its leadership once for all queues of a request. */
  @Override
  public boolean needsLeadership() {
    return false;
  }
}
