package dev.funes.broker.queue.engine.call;

import dev.funes.broker.queue.engine.machine.LeaseHolders;
import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.machine.WaitCauses;
import dev.funes.broker.queue.engine.partition.QueuePartitionFigures;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.SubscribedHolder;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.DescribePartsResponse;
import dev.funes.proto.v1.QueueConsumerState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Describes a queue's partitions in one Raft group. It reads only state in memory. */
public final class DescribeCall extends QueueCall<DescribeCall.Description> {
  static final int CONSUMERS_MAX = 1_000;

  /**
   * The result.
   *
   * @param consumers the response without its partitions
   */
  public record Description(
      List<QueuePartitionFigures> partitions, DescribePartsResponse.Parts consumers) {}

  private final boolean consumerDetails;

  public DescribeCall() {
    this(false);
  }

  public DescribeCall(boolean consumerDetails) {
    super(Phase.READ);
    this.consumerDetails = consumerDetails;
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    LeaseHolders holders = machine.holders();
    DescribePartsResponse.Parts.Builder consumers =
        DescribePartsResponse.Parts.newBuilder()
            .setConsumerCount(holders.subscribers().size())
            .setUnusedMillis(holders.unusedMillis(step.elapsedMillis()));
    Map<String, Integer> leased = new HashMap<>();
    for (QueuePartitionState state : machine.partitions()) {
      state
          .window()
          .leasedByHolder()
          .forEach((holder, count) -> leased.merge(holder, count, Integer::sum));
    }
    holders.subscribers().stream()
        .limit(CONSUMERS_MAX)
        .map(SubscribedHolder::holder)
        .forEach(holder ->
            consumers.addConsumers(
                QueueConsumerState.newBuilder()
                    .setHolder(holder)
                    .setLeased(leased.getOrDefault(holder, 0))
                    .setActive(holders.mayLease(step.rules(), holder))));
    if (consumerDetails) {
      HolderDescriptions.addTo(consumers, machine, leased);
      consumers.putAllWaits(WaitCauses.of(machine, step));
    }
    machine.respond(this, new Description(machine.figures(), consumers.build()));
    return true;
  }

  /** The engine confirms its leadership once for all queues of a request. */
  @Override
  public boolean needsLeadership() {
    return false;
  }
}
