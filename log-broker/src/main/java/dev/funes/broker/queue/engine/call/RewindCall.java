package dev.funes.broker.queue.engine.call;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.RewindPartsRequest;
import dev.funes.proto.v1.RewindQueueResponse;

/** Rewinds partitions, and responds when their invalid rows are gone. */
public final class RewindCall extends QueueCall<RewindQueueResponse> {
  private final RewindPartsRequest request;
  private final RewindQueueResponse.Builder response = RewindQueueResponse.newBuilder();
  private int started;

  public RewindCall(RewindPartsRequest request) {
    super(Phase.SLICED);
    this.request = request;
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    while (started < request.getPositionsCount()) {
      QueuePosition position = request.getPositions(started);
      QueuePartitionState state = machine.partition(position.getPartition());
      if (state != null && !state.rewind().prepare()) {
        step.wakeIn(QueuePartitionLog.REMOVAL_POLL_MILLIS);
        return false;
      }
      started++;
      if (state != null) {
        state.rewind().begin(step, position.getOffset(), request.getSkip());
        response.addPositions(position.toBuilder().setOffset(state.firstUnread()));
        state.rewind().proceed(step);
        if (state.rewind().isClearing()) {
          return false;
        }
      }
    }
    machine.respond(this, response.build());
    return true;
  }
}
