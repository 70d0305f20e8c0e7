package dev.funes.broker.queue.engine.partition;

import dev.funes.broker.queue.engine.log.QueuePartitionLog;
import dev.funes.broker.queue.engine.rows.DropReason;
import dev.funes.broker.queue.engine.rows.LevelSpans;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.RowValues;
import dev.funes.broker.queue.engine.rows.StoredLevels;
import dev.funes.broker.queue.engine.rows.StoredLevels.Doubt;
import dev.funes.broker.queue.engine.step.QueueStep;
import dev.funes.record.LogRecord;

/**
 * The unread records before a partition's next offset, which only a queue with priorities has:
 * their {@link LevelSpans} and their number. They take one row, which is stored together with the
 * {@code QueueProgress}. Not thread-safe.
 */
public final class PriorityBacklog {
  /**
   * A larger row is not stored lazily, so that it counts against the budget of the step that writes
   * it.
   */
  private static final int LAZY_SPANS_MAX = 16;

  private final QueuePartitionState state;
  private final RowDraft rows;
  private final LevelSpans spans;
  private StoredLevels stored;
  private long storedLowest;
  private long count;
  private Doubt doubt;
  private boolean changedInStep;

  /** While there is a doubt, the records before this offset have been counted again. */
  private long recountedTo;

  private long recounted;

  /**
   * A doubt about the records that were already counted again. Starting over each time might never
   * end.
   */
  private Doubt laterDoubt = Doubt.NONE;

  PriorityBacklog(QueuePartitionState state, RowDraft rows) {
    byte[] row = rows.get(RowKeys.of(state.partition(), RowKeys.LEVEL_SPANS));
    this.state = state;
    this.rows = rows;
    this.stored = row == null ? StoredLevels.NONE : RowValues.priorityBacklog(row);
    this.spans = new LevelSpans(stored.spans());
    this.storedLowest = spans.lowest();
    this.count = stored.count();
    this.doubt = stored.doubt();
  }

  public long count() {
    return count;
  }

  /** Only this class may change them. */
  public LevelSpans spans() {
    return spans;
  }

  /** The lowest offset that a new leader would read. */
  long storedLowest() {
    return storedLowest;
  }

  void add(int level, long offset) {
    if (spans.first(level) == Long.MAX_VALUE) {
      rows.reserve(LevelSpans.SPAN_BYTES);
    }
    spans.add(level, offset);
    count++;
    changed();
  }

  /** Removes the first record of a level. */
  void take(int level, long offset) {
    count = Math.max(0, count - 1);
    recounted -= offset < recountedTo ? 1 : 0;
    skipTo(level, offset + 1);
  }

  /** Notes that the level has no unread record before the offset. */
  void skipTo(int level, long offset) {
    spans.removeBefore(level, offset);
    changed();
    if (spans.isEmpty()) {
      resolve(0);
    }
  }

  /** Removes all records, and returns their number. */
  long clear() {
    long cleared = count;
    count = spans.retain(0, 0);
    resolve(0);
    return cleared;
  }

  void trimmed(long start) {
    if (spans.lowest() < start) {
      cut(start, Long.MAX_VALUE, Doubt.REMOVED);
    }
  }

  /** Forgets the records from an offset on, because they will be added again. */
  void rewind(long offset) {
    if (spans.all().stream().anyMatch(span -> span.to() > offset)) {
      recountedTo = 0;
      recounted = 0;
      cut(0, offset, Doubt.REWOUND);
    }
  }

  void compacted() {
    if (!spans.isEmpty()) {
      raise(Doubt.COMPACTED);
    }
  }

  /** Corrects a doubtful count by reading the records. It may take many steps. */
  void recount(QueueStep step) {
    while (doubt != Doubt.NONE && step.hasBudget()) {
      recountedTo = Math.max(recountedTo, spans.lowest());
      if (recountedTo >= state.next()) {
        resolve(Math.max(0, recounted));
        changed();
        continue;
      }
      QueuePartitionLog.Found found =
          step.read(state.log(), recountedTo, QueuePartitionLog.Cursor.AHEAD);
      LogRecord record = found.record();
      recountedTo = Math.min(found.next(), state.next());
      if (record != null && record.offset() < state.next() && state.isUnread(step, record)) {
        recounted++;
      }
    }
  }

  /** Ends a step. Returns true if the row is out of date. */
  boolean flush(QueueStep step) {
    changedInStep = false;
    StoredLevels current = current();
    if (current.equals(stored)) {
      return false;
    }
    if (current.spans().size() > LAZY_SPANS_MAX) {
      step.requireProgressWrite();
    }
    return true;
  }

  /** Returns true if it wrote the row. */
  boolean store() {
    StoredLevels current = current();
    if (current.equals(stored)) {
      return false;
    }
    byte[] key = RowKeys.of(state.partition(), RowKeys.LEVEL_SPANS);
    if (spans.isEmpty()) {
      rows.delete(key);
    } else {
      rows.put(key, RowValues.of(current));
    }
    stored = current;
    storedLowest = spans.lowest();
    return true;
  }

  public StoredLevels current() {
    return spans.isEmpty() ? StoredLevels.NONE : new StoredLevels(count, doubt, spans.all());
  }

  private void cut(long from, long to, Doubt cause) {
    long recordsMax = spans.retain(from, to);
    if (recordsMax > 0) {
      recordsMax = Math.min(recordsMax, Math.min(to, state.next()) - spans.lowest());
    }
    correct(Math.min(count, recordsMax), cause);
    changed();
    if (spans.isEmpty()) {
      resolve(0);
    } else {
      raise(cause);
    }
  }

  /** A later constant prevails, so that rewound records never count as lost. */
  private void raise(Doubt cause) {
    doubt = cause.compareTo(doubt) > 0 ? cause : doubt;
    if (recountedTo > 0) {
      laterDoubt = cause;
    }
  }

  private void resolve(long actual) {
    correct(actual, doubt);
    doubt = spans.isEmpty() ? Doubt.NONE : laterDoubt;
    laterDoubt = Doubt.NONE;
    recountedTo = 0;
    recounted = 0;
  }

  private void correct(long actual, Doubt cause) {
    long missing = Math.max(0, count - actual);
    count = actual;
    switch (cause) {
      case REMOVED -> state.countLost(DropReason.REMOVED, missing);
      case NONE, COMPACTED -> state.countDropped(DropReason.COMPACTED, missing);
      case REWOUND -> {}
    }
  }

  private void changed() {
    if (!changedInStep) {
      changedInStep = true;
      rows.reserve(stored.spans().size() * LevelSpans.SPAN_BYTES);
    }
  }
}
