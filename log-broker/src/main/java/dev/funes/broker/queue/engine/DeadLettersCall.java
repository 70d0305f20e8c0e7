package dev.funes.broker.queue.engine;

import dev.funes.broker.Errors;
import dev.funes.broker.PlainRecords;
import dev.funes.proto.v1.DeadLetter;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.QueuePosition;
import dev.funes.proto.v1.ReadDeadLettersRequest;
import dev.funes.record.LogRecord;

/** Lists dead letters of one partition. The response names a next position only if it has more. */
final class DeadLettersCall extends Call<ListDeadLettersResponse> {
  private static final int RECORDS_MAX = 1_000;
  private static final int BYTES_MAX = 2 << 20;

  private final ReadDeadLettersRequest request;

  DeadLettersCall(ReadDeadLettersRequest request) {
    super(Phase.READ);
    this.request = request;
  }

  @Override
  boolean run(Shard shard, Step step) {
    if (!step.hasDeliveryRoom()) {
      return false;
    }
    Part part = shard.part(request.getFrom().getPartition());
    try {
      step.answer(
          this, part == null ? ListDeadLettersResponse.getDefaultInstance() : list(step, part));
    } catch (PartLog.UnreadableException e) {
      fail(Errors.unavailable(String.valueOf(e.getMessage())), false);
    }
    return true;
  }

  private ListDeadLettersResponse list(Step step, Part part) {
    int recordsMax = Math.clamp(request.getRecordsMax(), 1, RECORDS_MAX);
    long bytesLeft =
        request.getBytesMax() > 0 ? Math.min(request.getBytesMax(), BYTES_MAX) : BYTES_MAX;
    ListDeadLettersResponse.Builder response = ListDeadLettersResponse.newBuilder();
    for (Dead dead :
        part.dead().scan(request.getFrom().getOffset(), Long.MAX_VALUE, recordsMax + 1)) {
      QueuePosition position =
          QueuePosition.newBuilder()
              .setPartition(part.partition())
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
        record = part.log().recordAt(dead.offset(), PartLog.Cursor.BEHIND);
      } catch (PartLog.UnreadableException e) {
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
