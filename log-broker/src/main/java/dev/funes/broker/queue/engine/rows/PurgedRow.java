package dev.funes.broker.queue.engine.rows;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;

/**
 * The {@link PurgedTail} of a partition, which is stored together with its {@link QueueProgress}.
 * Not thread-safe.
 */
public final class PurgedRow {
  private final RowDraft rows;
  private final int partition;
  private PurgedTail stored;
  private PurgedTail tail;

  public PurgedRow(RowDraft rows, int partition) {
    byte[] row = rows.get(RowKeys.of(partition, RowKeys.PURGED));
    this.rows = rows;
    this.partition = partition;
    byte[] spared = row == null ? null : rows.get(RowKeys.of(partition, RowKeys.PURGE_SPARED));
    PurgedTail loaded = row == null ? PurgedTail.NONE : RowValues.purgedTail(row);
    this.stored = spared == null ? loaded : loaded.sparing(RowValues.pairs(spared));
    this.tail = stored;
  }

  public PurgedTail tail() {
    return tail;
  }

  /** Returns how many records of the previous tail had not been passed. */
  public long replace(PurgedTail replacement) {
    long remaining = tail.remaining();
    tail = replacement;
    return remaining;
  }

  /** Returns true if the record was purged. The caller must then move past it. */
  public boolean passes(QueuePartitionLog.Found unread) {
    boolean purged = tail.contains(unread);
    if (purged) {
      tail = tail.passedOne();
    }
    return purged;
  }

  public void nextMovedTo(long offset) {
    if (offset >= tail.to()) {
      tail = PurgedTail.NONE;
    }
  }

  public void store() {
    if (tail.equals(stored)) {
      return;
    }
    byte[] key = RowKeys.of(partition, RowKeys.PURGED);
    if (tail.equals(PurgedTail.NONE)) {
      rows.delete(key);
    } else {
      rows.put(key, RowValues.of(tail));
    }
    // They have their own row, because they can be many, and do not change with each step.
    if (!tail.spared().equals(stored.spared())) {
      byte[] sparedKey = RowKeys.of(partition, RowKeys.PURGE_SPARED);
      if (tail.spared().isEmpty()) {
        rows.delete(sparedKey);
      } else {
        rows.put(sparedKey, RowValues.ofPairs(tail.spared()));
      }
    }
    stored = tail;
  }
}
