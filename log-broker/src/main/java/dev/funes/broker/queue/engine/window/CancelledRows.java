package dev.funes.broker.queue.engine.window;

import dev.funes.broker.queue.engine.rows.CancelledTotals;
import dev.funes.broker.queue.engine.rows.OffsetRows;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.RowValues;
import dev.funes.broker.queue.engine.rows.StoredRows;
import dev.funes.broker.queue.engine.step.QueueStep;
import java.util.List;

/**
 * The cancelled records of a partition, on disk by offset. Not thread-safe.
 *
 * <p>An unread record has no row that could be deleted, so it gets a <i>tombstone</i>, which the
 * queue deletes when it passes the record. If the queue skips it unread, as in a purge, the
 * tombstone becomes <i>stale</i> at once, and is deleted in a later step.
 *
 * <p>A bounded <i>history</i> also lists the records that had been read. Without it, a cancelled
 * record would look like an acknowledged one.
 */
public final class CancelledRows {
  public static final int TOMBSTONES_MAX = 1_000_000;
  public static final int HISTORY_MAX = 100_000;

  private static final int COUNT_ROWS_MAX = 4_096;

  private final RowDraft rows;
  private final int partition;
  private final OffsetRows tombstones;
  private final OffsetRows history;
  private CancelledTotals stored;

  // See CancelledTotals.
  private long aheadEnd;
  private long stale;
  private long staleEnd;
  private long forgottenEnd;

  public CancelledRows(RowDraft rows, int partition) {
    byte[] row = rows.get(RowKeys.of(partition, RowKeys.CANCELLED_TOTALS));
    this.rows = rows;
    this.partition = partition;
    this.stored = row == null ? CancelledTotals.NONE : RowValues.cancelledTotals(row);
    this.tombstones = new OffsetRows(rows, partition, RowKeys.CANCELLED_AHEAD, stored.ahead());
    this.history = new OffsetRows(rows, partition, RowKeys.CANCELLED, stored.remembered());
    this.aheadEnd = stored.aheadEnd();
    this.stale = stored.stale();
    this.staleEnd = stored.staleEnd();
    this.forgottenEnd = stored.forgottenEnd();
  }

  /** Returns the number of unread records that are cancelled. */
  public long ahead() {
    return tombstones.count() - stale;
  }

  /** True if the unread record at the offset is cancelled. */
  public boolean isAhead(long offset) {
    return offset >= staleEnd
        && offset < aheadEnd
        && offset >= tombstones.lowest()
        && tombstones.get(offset) != null;
  }

  /** True if the record is known to be cancelled. */
  public boolean contains(long offset) {
    return history.get(offset) != null || isAhead(offset);
  }

  /** True if the record may be cancelled although {@link #contains} denies it. */
  public boolean mayHaveForgotten(long offset) {
    return offset < forgottenEnd;
  }

  /** No record from this offset on has been forgotten. */
  public long forgottenEnd() {
    return forgottenEnd;
  }

  /** Returns the first unread records from an offset on that are cancelled. */
  public List<Long> aheadFrom(long offset, int countMax) {
    return offsets(tombstones, Math.max(offset, staleEnd), countMax);
  }

  /** Returns the first records of the history from an offset on. */
  public List<Long> rememberedFrom(long offset, int countMax) {
    return offsets(history, offset, countMax);
  }

  private static List<Long> offsets(OffsetRows kind, long from, int countMax) {
    return kind.scan(from, Long.MAX_VALUE, countMax).stream()
        .map(row -> RowKeys.offset(row.key()))
        .toList();
  }

  public void addTombstone(long offset) {
    tombstones.add(offset, RowValues.marker());
    aheadEnd = Math.max(aheadEnd, offset + 1);
  }

  /** Adds a record to the history. A full one forgets its lowest offset. */
  public void remember(long offset) {
    if (history.count() >= HISTORY_MAX) {
      forgottenEnd = Math.max(forgottenEnd, history.lowest() + 1);
      history.remove(history.lowest());
    }
    history.add(offset, RowValues.marker());
  }

  /** Returns true if the unread record is cancelled. The caller must then move past it. */
  public boolean passes(long offset) {
    boolean cancelled = isAhead(offset);
    if (cancelled) {
      tombstones.remove(offset);
    }
    return cancelled;
  }

  /** Notes that no record before the offset is unread. Returns how many tombstones become stale. */
  public long passedTo(long offset) {
    if (ahead() == 0 || offset <= staleEnd || offset <= tombstones.lowest()) {
      return 0;
    }
    long passed = offset >= aheadEnd ? ahead() : countTombstones(staleEnd, offset);
    stale += passed;
    staleEnd = offset;
    return passed;
  }

  /**
   * Deletes some of the rows that a rewind to the offset makes invalid. Returns false if none is
   * left.
   */
  public boolean clearFrom(long offset) {
    return deleteStale()
        || delete(tombstones, offset, Long.MAX_VALUE) > 0
        || delete(history, offset, Long.MAX_VALUE) > 0;
  }

  /** Ends a step, and deletes as many obsolete rows as its budget allows. */
  public void flush(QueueStep step, long firstUnread, long logStart) {
    var _ = passedTo(firstUnread); // The log may have lost a cancelled record.
    while ((stale > 0 || history.lowest() < logStart) && step.hasBudget()) {
      var _ = deleteStale() || delete(history, 0, logStart) > 0;
    }
    aheadEnd = tombstones.count() == 0 ? 0 : aheadEnd;
    forgottenEnd = forgottenEnd <= logStart ? 0 : forgottenEnd;
    var totals =
        new CancelledTotals(
            tombstones.count(), aheadEnd, stale, staleEnd, history.count(), forgottenEnd);
    if (!totals.equals(stored)) {
      byte[] key = RowKeys.of(partition, RowKeys.CANCELLED_TOTALS);
      if (totals.equals(CancelledTotals.NONE)) {
        rows.delete(key);
      } else {
        rows.put(key, RowValues.of(totals));
      }
      stored = totals;
    }
  }

  private boolean deleteStale() {
    if (stale == 0) {
      return false;
    }
    stale -= delete(tombstones, tombstones.lowest(), staleEnd);
    staleEnd = stale == 0 ? 0 : staleEnd;
    return true;
  }

  private long countTombstones(long from, long to) {
    long count = 0;
    List<StoredRows.Entry> found = tombstones.scan(from, to, COUNT_ROWS_MAX);
    while (!found.isEmpty()) {
      count += found.size();
      found = tombstones.scan(RowKeys.offset(found.getLast().key()) + 1, to, COUNT_ROWS_MAX);
    }
    return count;
  }

  /** Deletes the first rows of a range, and returns their number. */
  private static int delete(OffsetRows kind, long from, long to) {
    List<StoredRows.Entry> slice =
        kind.scan(Math.max(from, kind.lowest()), to, QueueStep.SLICE_RECORDS);
    slice.forEach(row -> kind.remove(RowKeys.offset(row.key())));
    return slice.size();
  }
}
