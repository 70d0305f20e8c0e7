package dev.funes.broker.queue.engine.call;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.partition.QueuePartitionState;
import dev.funes.broker.queue.engine.rows.PurgedTail;
import dev.funes.broker.queue.engine.step.QueueStep;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the committed records of a partition that open transactions hold back. It may take several
 * steps. Only the thread that runs the state machine may call it.
 */
final class TailScan {
  private final QueuePartitionLog log;
  private final long from;
  private final long to;

  // By producer id, for the transactions without a marker so far.
  private final Map<Long, Long> firstOffsets = new HashMap<>();
  private final Map<Long, Long> undecided = new HashMap<>();

  private long offset;
  private long committed;

  TailScan(QueuePartitionState state) {
    this.log = state.log();

    this.to = log.uncommittedEnd();
    this.from = Math.max(state.next(), log.end());
    this.offset = from;
  }

  /** No unread record before this offset belongs to an open transaction. */
  long from() {
    return from;
  }

  /** Returns false if it must continue in the next step. */
  boolean proceed(QueueStep step) {
    offset = Math.max(offset, log.start());
    while (offset < to) {
      if (!step.hasBudget()) {
        return false;
      }
      for (QueuePartitionLog.Batch batch : log.batches(offset, to)) {
        step.countRead(batch.bytes());
        add(batch);
        offset = batch.to();
      }
    }
    return true;
  }

  PurgedTail result() {
    return committed == 0
        ? PurgedTail.NONE
        : new PurgedTail(to, committed, Map.copyOf(firstOffsets));
  }

  private void add(QueuePartitionLog.Batch batch) {
    long records = Math.min(batch.records(), batch.to() - offset);
    switch (batch.kind()) {
      case PLAIN -> committed += records;
      case TRANSACTIONAL -> {
        firstOffsets.putIfAbsent(batch.producerId(), offset);
        undecided.merge(batch.producerId(), records, Long::sum);
      }
      case COMMIT -> committed += decide(batch.producerId());
      case ABORT -> decide(batch.producerId());
    }
  }

  /** Returns the number of the transaction's records. */
  private long decide(long producerId) {
    firstOffsets.remove(producerId);
    return Objects.requireNonNullElse(undecided.remove(producerId), 0L);
  }
}
