package dev.funes.broker.queue.engine;

import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.RewindPartsRequest;
import dev.funes.proto.v1.RewindQueueResponse;

/** Rewinds partitions, and responds when their invalid rows are gone. */
final class RewindCall extends QueueCall<RewindQueueResponse> {
  private final RewindPartsRequest request;
  private final RewindQueueResponse.Builder response = RewindQueueResponse.newBuilder();
  private int started;

  RewindCall(RewindPartsRequest request) {
    super(Phase.SLICED);
    this.request = request;
  }

  @Override
  boolean run(QueueStateMachine shard, QueueStep step) {
    while (started < request.getPositionsCount()) {
      QueuePosition position = request.getPositions(started++);
      QueuePartitionState part = shard.part(position.getPartition());
      if (part != null) {
        part.rewind().begin(step, position.getOffset(), request.getSkip());
        response.addPositions(position.toBuilder().setOffset(part.next()));
        part.rewind().proceed(step);
        if (part.rewind().isClearing()) {
          return false;
        }
      }
    }
    step.answer(this, response.build());
    return true;
  }
}
