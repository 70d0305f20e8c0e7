package dev.funes.broker.queue.engine.call;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.window.CancelledRows;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.RemovalMatch.Outcome;
import dev.funes.proto.v1.RemoveMessagesResponse;
import dev.funes.proto.v1.RemovePartsRequest;

/**
 * Drops the records at some positions that are waiting or delayed, and reports the state of each. A
 * step either leases a record or removes it, so a record that is reported as removed reaches no
 * further consumer. The call can be repeated.
 */
public final class RemoveCall extends QueueCall<RemoveMessagesResponse> {
  private final RemovePartsRequest request;
  private final RemoveMessagesResponse.Builder response = RemoveMessagesResponse.newBuilder();
  private boolean changed;

  public RemoveCall(RemovePartsRequest request) {
    super(Phase.SLICED);
    this.request = request;
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    while (response.getMatchesCount() < request.getPositionsCount()) {
      if (!step.hasBudget()) {
        return false;
      }
      QueuePosition position = request.getPositions(response.getMatchesCount());
      QueuePartitionState state = machine.partition(position.getPartition());
      if (state == null) {
        return giveUp(
            BrokerErrors.unavailable(
                "the queue has not loaded partition " + position.getPartition()));
      }
      try {
        QueueRecordState before = new RecordInspector(step, state).at(position.getOffset());
        Outcome outcome = outcome(before);
        if (outcome == Outcome.REMOVED
            && !request.getDryRun()
            && !remove(step, state, position.getOffset())) {
          return giveUp(tooManyTombstones(position.getPartition()));
        }
        response.addMatchesBuilder().setPosition(position).setOutcome(outcome).setState(before);
      } catch (QueuePartitionLog.UnreadableException e) {
        return giveUp(BrokerErrors.unavailable(String.valueOf(e.getMessage())));
      }
    }
    machine.respond(this, response.build());
    return true;
  }

  private static Outcome outcome(QueueRecordState state) {
    return switch (state.getState()) {
      case WAITING, DELAYED -> Outcome.REMOVED;
      case LEASED -> Outcome.DELIVERED;
      case DONE ->
          state.getCancelled()
              ? Outcome.ALREADY_REMOVED
              : state.getAcknowledged() ? Outcome.DELIVERED : Outcome.GONE;
      case DEAD, FORWARDED, EXPIRED ->
          state.getDeliveryCount() > 0 ? Outcome.DELIVERED : Outcome.GONE;
      case SKIPPED, UNKNOWN, UNRECOGNIZED -> Outcome.NOT_FOUND;
    };
  }

  /** Returns false if the partition has no room for a tombstone. */
  private boolean remove(QueueStep step, QueuePartitionState state, long offset) {
    if (!take(state, offset)) {
      if (state.cancelled().ahead() >= CancelledRows.TOMBSTONES_MAX) {
        return false;
      }
      state.cursor().cancelUnread(step, offset);
    }
    changed = true;
    state.cancelled().remember(offset);
    state.countDropped(DropReason.CANCELLED, 1);
    step.wakeIn(0); // The record may have blocked its key, or filled the window.
    return true;
  }

  /** Returns false if the record is unread. */
  private static boolean take(QueuePartitionState state, long offset) {
    UnsettledRange range = state.window().at(offset);
    if (range != null) {
      var _ = state.window().extract(range, offset, offset + 1);
    } else if (state.waiting().contains(offset)) {
      state.waiting().remove(state.waiting().scan(offset, offset + 1, 1).getFirst());
    } else {
      UnsettledRange passed = state.passed().at(offset);
      if (passed == null) {
        return false;
      }
      var _ = state.passed().extract(passed, offset, offset + 1);
    }
    return true;
  }

  private static BrokerError tooManyTombstones(int partition) {
    return BrokerErrors.overLimit(
        ErrorCode.LIMIT_EXCEEDED,
        "queue",
        "partition %d has its limit of %d removed records that the queue has not reached; consume or purge the queue"
            .formatted(partition, CancelledRows.TOMBSTONES_MAX),
        CancelledRows.TOMBSTONES_MAX);
  }

  private boolean giveUp(BrokerError error) {
    fail(changed ? BrokerErrors.unknownOutcome(error.message()) : error, false);
    return true;
  }
}
