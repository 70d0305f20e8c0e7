package dev.funes.broker.queue.engine.call;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.partition.QueueFilterCheck;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.DeadLetterRow;
import dev.funes.broker.queue.engine.rows.HolderNames;
import dev.funes.broker.queue.engine.rows.RecordTraits;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.rows.WaitingRow;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.broker.queue.engine.step.RecordRules;
import dev.funes.proto.v1.QueueRecordState;
import dev.funes.proto.v1.QueueRecordState.State;
import dev.funes.record.LogRecord;
import java.util.List;

/**
 * Derives the state of a record, and changes nothing. For an unread record, it predicts what {@code
 * UnreadCursor} will do. Valid during one step.
 */
record RecordInspector(QueueStep step, QueuePartitionState partition) {
  /** Throws {@link QueuePartitionLog.UnreadableException} if the log cannot be read now. */
  QueueRecordState at(long offset) {
    if (partition.cancelled().contains(offset)) {
      return cancelled();
    }
    if (offset >= partition.log().uncommittedEnd()) {
      return state(State.UNKNOWN, "the partition has not reached the offset").build();
    }
    if (offset >= partition.log().end()) {
      return heldBack(offset).build();
    }
    QueuePartitionLog.Found found =
        step.read(partition.log(), offset, QueuePartitionLog.Cursor.BEHIND);
    LogRecord record = found.record();
    return record == null || found.offset() != offset
        ? state(State.UNKNOWN, "the topic no longer has the record").build()
        : of(found, record);
  }

  QueueRecordState of(QueuePartitionLog.Found found, LogRecord record) {
    if (partition.cancelled().contains(record.offset())) {
      return cancelled();
    }
    return (partition.isUnread(step, record) ? unread(found, record) : read(record)).build();
  }

  private QueueRecordState cancelled() {
    return state(State.DONE, "it was cancelled").setCancelled(true).build();
  }

  private QueueRecordState.Builder heldBack(long offset) {
    QueuePartitionLog log = partition.log();
    QueuePartitionLog.Batch batch = log.batches(offset, offset + 1).getFirst();
    step.countRead(batch.bytes());
    return switch (batch.kind()) {
      case COMMIT, ABORT -> state(State.UNKNOWN, "it is a transaction marker");
      case PLAIN -> heldBack(offset, QueuePartitionLog.NO_PRODUCER);
      case TRANSACTIONAL -> heldBack(offset, batch.producerId());
    };
  }

  private QueueRecordState.Builder heldBack(long offset, long producerId) {
    var found = new QueuePartitionLog.Found(offset, null, 0, producerId);
    return partition.purged().tail().contains(found)
        ? state(State.DONE, "it was purged")
        : state(State.WAITING, "an open transaction holds it back");
  }

  private QueueRecordState.Builder unread(QueuePartitionLog.Found found, LogRecord record) {
    if (step.rules().settings().hasStream()) {
      return state(
          State.WAITING,
          "the stream keeps it for every reader, and does not store who has read it");
    }
    if (partition.purged().tail().contains(found)) {
      return state(State.DONE, "it was purged");
    }
    if (!QueueFilterCheck.wouldAdmit(step, partition, record)) {
      return filtered();
    }
    RecordRules rules = step.rules();
    return queued(
        record,
        UnsettledRange.unread(record.offset(), rules.key(record), RecordTraits.NONE),
        partition.times().dueMillis(step, record));
  }

  private QueueRecordState.Builder read(LogRecord record) {
    long offset = record.offset();
    UnsettledRange range = partition.rangeAt(offset);
    if (range != null) {
      return range.state() == UnsettledRange.State.LEASED
          ? leased(range)
          : queued(record, range, range.isBehind() ? 0 : range.millis());
    }
    if (partition.waiting().contains(offset)) {
      WaitingRow row = partition.waiting().scan(offset, offset + 1, 1).getFirst();
      return queued(record, row.ready(), row.dueMillis());
    }
    DeadLetterRow dead = partition.dead().get(offset);
    return dead == null ? passed(record) : dead(dead);
  }

  private QueueRecordState.Builder queued(LogRecord record, UnsettledRange range, long dueMillis) {
    QueueRecordState.Builder state;
    if (!range.redriven() && partition.times().expiry(step, record).millis() <= step.nowMillis()) {
      state = state(State.EXPIRED, "it is removed when it reaches the front of the queue");
    } else if (dueMillis > step.nowMillis()) {
      state = state(State.DELAYED, "").setUntilMillis(dueMillis);
    } else {
      UnsettledRange first = partition.window().keys().after(range.key(), -1);
      state = state(State.WAITING, "");
      if (step.rules().ordersKeys() && first != null && first.from() < record.offset()) {
        state.setExplanation("behind offset " + first.from() + ", which has the same key");
      }
    }
    return state.setDeliveryCount(range.deliveries());
  }

  private QueueRecordState.Builder leased(UnsettledRange range) {
    if (range.isStaged()) {
      return state(State.LEASED, "its settlement waits for the end of a transaction")
          .setDeliveryCount(range.deliveries());
    }
    return state(State.LEASED, "")
        .setDeliveryCount(range.deliveries())
        .setUntilMillis(range.millis())
        .setHolder(HolderNames.isConsumer(range.holder()) ? range.holder() : "");
  }

  private QueueRecordState.Builder dead(DeadLetterRow dead) {
    String problem = partition.dead().forwardingProblem();
    return state(State.DEAD, problem.isEmpty() ? "" : "dead letters are not forwarded: " + problem)
        .setDeliveryCount(dead.deliveries())
        .setReason(dead.reason())
        .setDetail(dead.detail())
        .setDeadMillis(dead.millis());
  }

  /** Without a row, only the settings and the partition's counters say how the record left. */
  private QueueRecordState.Builder passed(LogRecord record) {
    List<Long> starts = step.rules().queue().getStartOffsetsList();
    if (partition.partition() < starts.size()
        && record.offset() < starts.get(partition.partition())) {
      return state(
          State.SKIPPED, "the queue started after it; only a rewind could have delivered it");
    }
    if (!QueueFilterCheck.wouldAdmit(step, partition, record)) {
      return filtered();
    }
    if (partition.mayHaveDropped(record.offset())) {
      return state(
          State.DONE, "acknowledged, dropped or forwarded; the queue does not store which");
    }
    long departed = partition.departedDeadLetters();
    return state(
            State.DONE,
            departed == 0
                ? "acknowledged"
                : "acknowledged or forwarded; the queue does not store which")
        .setAcknowledged(departed == 0)
        .setDepartedDeadLetters(departed);
  }

  private QueueRecordState.Builder filtered() {
    return state(State.SKIPPED, "the queue's current filter does not select it");
  }

  private QueueRecordState.Builder state(State state, String explanation) {
    return QueueRecordState.newBuilder()
        .setQueue(step.rules().queue().getName())
        .setState(state)
        .setExplanation(explanation);
  }
}
