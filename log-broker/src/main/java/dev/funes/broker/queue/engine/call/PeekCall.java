package dev.funes.broker.queue.engine.call;

import dev.funes.broker.PlainRecords;
import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.proto.v1.PeekPartitionRequest;
import dev.funes.proto.v1.PeekQueueResponse;
import dev.funes.proto.v1.PeekedRecord;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.QueueRecordState.State;
import dev.funes.record.LogRecord;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Lists waiting and delayed records of one partition, as many as one step can read. The response
 * names a next position if there may be more.
 */
public final class PeekCall extends PartitionReadCall<PeekQueueResponse> {
  private final PeekPartitionRequest request;
  private final PeekQueueResponse.Builder page = PeekQueueResponse.newBuilder();
  private long bytes;

  public PeekCall(PeekPartitionRequest request) {
    super(request.getFrom().getPartition());
    this.request = request;
  }

  @Override
  PeekQueueResponse read(QueueStep step, QueuePartitionState state) {
    long from = Math.max(request.getFrom().getOffset(), state.log().start());
    NavigableSet<Long> requeued = withRows(state, from, request.getRecordsMax() + 1);
    // Rows beyond the last one in a full set have not been looked up.
    long until = requeued.size() > request.getRecordsMax() ? requeued.last() : state.log().end();
    long first = candidate(state, requeued, from);
    long offset = first;
    try {
      while (offset < until && (offset == first || hasRoom(step))) {
        offset = candidate(state, requeued, add(step, state, offset));
      }
    } catch (QueuePartitionLog.UnreadableException e) {
      if (offset == first) {
        throw e;
      }
    }
    long next = Math.min(offset, until);
    if (next < state.log().end()) {
      page.setNext(request.getFrom().toBuilder().setOffset(next));
    }
    return page.build();
  }

  private boolean hasRoom(QueueStep step) {
    return page.getRecordsCount() < request.getRecordsMax()
        && bytes < request.getBytesMax()
        && step.hasBudget();
  }

  /** Adds the record if it is waiting or delayed, and returns where to continue. */
  private long add(QueueStep step, QueuePartitionState state, long offset) {
    QueuePartitionLog.Found found = step.read(state.log(), offset, QueuePartitionLog.Cursor.BEHIND);
    LogRecord record = found.record();
    if (record == null || found.offset() != offset) {
      return found.offset();
    }
    QueueRecordState current = new RecordInspector(step, state).of(found, record);
    if (current.getState() == State.WAITING || current.getState() == State.DELAYED) {
      PeekedRecord peeked =
          PeekedRecord.newBuilder()
              .setPartition(state.partition())
              .setRecord(PlainRecords.of(record))
              .setState(current)
              .build();
      page.addRecords(peeked);
      bytes += peeked.getSerializedSize();
      step.countDelivery(peeked.getSerializedSize());
    }
    return found.next();
  }

  /** Returns the first offset from the given one that has a row or may be unread. */
  private static long candidate(QueuePartitionState state, NavigableSet<Long> requeued, long from) {
    long unread = Math.max(from, state.firstUnread());
    Long row = requeued.ceiling(from);
    return row == null ? unread : Math.min(row, unread);
  }

  /** Returns the first offsets that the queue has read, and that are neither leased nor settled. */
  private static NavigableSet<Long> withRows(QueuePartitionState state, long from, int countMax) {
    Stream<Long> inWindow =
        state.window().from(from).stream()
            .filter(range -> range.state() != UnsettledRange.State.LEASED)
            .flatMap(range -> LongStream.range(Math.max(from, range.from()), range.to()).boxed());
    NavigableSet<Long> offsets = new TreeSet<>(inWindow.limit(countMax).toList());
    state.waiting().scan(from, Long.MAX_VALUE, countMax).forEach(row -> offsets.add(row.offset()));
    // Of a passed lease, only the last offset is listed, which tells the caller how far this got.
    state.passed().from(from, countMax).stream()
        .flatMap(range ->
            LongStream.range(
                    range.state() == UnsettledRange.State.LEASED
                        ? range.to() - 1
                        : Math.max(from, range.from()),
                    range.to())
                .boxed())
        .limit(countMax)
        .forEach(offsets::add);
    while (offsets.size() > countMax) {
      offsets.removeLast();
    }
    return offsets;
  }
}
