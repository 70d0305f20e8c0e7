package dev.funes.broker.queue.engine.call;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.transaction.TransactionEnd;

/** Applies the decision of a transaction to the settlements that it has staged in a partition. */
public final class CloseSlotCall extends QueueCall<TransactionEnd> {
  private final int partition;
  private final TransactionEnd end;

  public CloseSlotCall(int partition, TransactionEnd end) {
    super(Phase.ORDERED);
    this.partition = partition;
    this.end = end;
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    QueuePartitionState state = machine.partition(partition);
    if (state == null) {
      fail(BrokerErrors.PARTITION_MOVING, false);
      return true;
    }
    if (!step.hasBudget()) {
      return false;
    }
    state.staged().close(step, end);
    if (!state.staged().proceed(step)) {
      return false;
    }
    machine.respond(this, end);
    return true;
  }
}
