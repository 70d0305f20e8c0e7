package dev.funes.broker.queue.engine.call;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PlainRecords;
import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.machine.QueueCall;
import dev.funes.broker.queue.engine.machine.QueueStateMachine;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.DeadLetterRow;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.DeadLetter;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.ReadDeadLettersRequest;
import dev.funes.record.LogRecord;

/** Lists dead letters of one partition. The response names a next position only if it has more. */
public final class DeadLettersCall extends QueueCall<ListDeadLettersResponse> {
  private static final int RECORDS_MAX = 1_000;
  private static final int BYTES_MAX = 2 << 20;

  private final ReadDeadLettersRequest request;

  public DeadLettersCall(ReadDeadLettersRequest request) {
    super(Phase.READ);
    this.request = request;
  }

  @Override
  public boolean run(QueueStateMachine machine, QueueStep step) {
    if (!step.hasDeliveryCapacity()) {
      return false;
    }
    QueuePartitionState state = machine.partition(request.getFrom().getPartition());
    try {
      machine.respond(
          this, state == null ? ListDeadLettersResponse.getDefaultInstance() : list(step, state));
    } catch (QueuePartitionLog.UnreadableException e) {
      fail(BrokerErrors.unavailable(String.valueOf(e.getMessage())), false);
    }
    return true;
  }

  private ListDeadLettersResponse list(QueueStep step, QueuePartitionState state) {
    int recordsMax = Math.clamp(request.getRecordsMax(), 1, RECORDS_MAX);
    long bytesLeft =
        request.getBytesMax() > 0 ? Math.min(request.getBytesMax(), BYTES_MAX) : BYTES_MAX;
    ListDeadLettersResponse.Builder response = ListDeadLettersResponse.newBuilder();
    for (DeadLetterRow dead :
        state.dead().scan(request.getFrom().getOffset(), Long.MAX_VALUE, recordsMax + 1)) {
      QueuePosition position =
          QueuePosition.newBuilder()
              .setPartition(state.partition())
              .setOffset(dead.offset())
              .build();
      if (response.getDeadLettersCount() == recordsMax || bytesLeft <= 0) {
        return response.setNext(position).build();
      }
      DeadLetter.Builder letter =
          DeadLetter.newBuilder()
              .setPosition(position)
              .setReason(dead.reason())
              .setDetail(dead.detail())
              .setDeliveryCount(dead.deliveries())
              .setDeadMillis(dead.millis());
      LogRecord record;
      try {
        record = state.log().recordAt(dead.offset(), QueuePartitionLog.Cursor.BEHIND);
      } catch (QueuePartitionLog.UnreadableException e) {
        if (e.isLoading() && response.getDeadLettersCount() > 0) {
          return response.setNext(position).build();
        }
        throw e;
      }
      if (record != null) {
        letter.setRecord(PlainRecords.of(record));
      }
      DeadLetter built = letter.build();
      response.addDeadLetters(built);
      bytesLeft -= built.getSerializedSize();
      step.countDelivery(built.getSerializedSize());
    }
    return response.build();
  }
}
