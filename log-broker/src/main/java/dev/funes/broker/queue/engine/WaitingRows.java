package dev.funes.broker.queue.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The waiting records of a partition, on disk by offset and by due time. A cursor follows the clock
 * through the second order and counts the records that are due, so that no query has to.
 */
final class WaitingRows {
  private static final int SCAN_ROWS_MAX = 512;

  private final RowDraft rows;
  private final int partition;
  private final OffsetRows byOffset;

  /** The rows before this key are due. */
  private byte[] cursor;

  /** No row is before this key. */
  private byte[] first;

  private long due;

  /** No row at or after the cursor is due earlier. */
  private long nextDueMillis;

  WaitingRows(RowDraft rows, int partition, long count) {
    this.rows = rows;
    this.partition = partition;
    this.byOffset = new OffsetRows(rows, partition, RowKeys.WAITING, count);
    this.cursor = RowKeys.of(partition, RowKeys.DUE);
    this.first = cursor;
  }

  long count() {
    return byOffset.count();
  }

  long due() {
    return due;
  }

  long lowestOffset() {
    return byOffset.lowest();
  }

  boolean contains(long offset) {
    return byOffset.get(offset) != null;
  }

  List<WaitingRow> scan(long from, long to, int rowsMax) {
    return byOffset.scan(from, to, rowsMax).stream().map(RowValues::waiting).toList();
  }

  void add(WaitingRow waiting) {
    byte[] key = dueKey(waiting);
    byte[] value = RowValues.of(waiting);
    if (count() == 0 || Arrays.compareUnsigned(key, first) < 0) {
      first = key;
    }
    if (isCounted(key)) {
      due++;
    } else {
      nextDueMillis =
          count() == due ? waiting.dueMillis() : Math.min(nextDueMillis, waiting.dueMillis());
    }
    byOffset.add(waiting.offset(), value);
    rows.put(key, value);
  }

  void remove(WaitingRow waiting) {
    byte[] key = dueKey(waiting);
    byOffset.remove(waiting.offset());
    rows.delete(key);
    if (isCounted(key)) {
      due--;
    }
  }

  /** Counts the records that have become due, and asks for a step when the next one does. */
  void advance(QueueStep step) {
    int rowsMax = 2; // Often only one has become due.
    while (count() > due && nextDueMillis <= step.nowMillis() && step.hasBudget()) {
      byte[] from = Arrays.compareUnsigned(first, cursor) > 0 ? first : cursor;
      List<StoredRows.Entry> found =
          rows.scan(
              from, RowKeys.end(partition, RowKeys.DUE), (int) Math.min(rowsMax, count() - due));
      rowsMax = Math.min(SCAN_ROWS_MAX, 4 * rowsMax);
      if (found.isEmpty()) {
        throw new IllegalStateException("partition " + partition + " lacks waiting rows");
      }
      for (StoredRows.Entry row : found) {
        step.countRead(0);
        nextDueMillis = RowKeys.dueMillis(row.key());
        if (nextDueMillis > step.nowMillis()) {
          break;
        }
        cursor = RowKeys.after(row.key());
        due++;
      }
    }
    if (count() > due) {
      step.wakeAt(nextDueMillis);
    }
  }

  /** Removes and returns the records that have been due the longest. */
  List<WaitingRow> takeDue(int rowsMax) {
    List<WaitingRow> taken = new ArrayList<>();
    for (StoredRows.Entry row : rows.scan(first, cursor, (int) Math.min(rowsMax, due))) {
      taken.add(RowValues.waiting(row));
      remove(taken.getLast());
      first = RowKeys.after(row.key());
    }
    return taken;
  }

  private boolean isCounted(byte[] key) {
    return Arrays.compareUnsigned(key, cursor) < 0;
  }

  private byte[] dueKey(WaitingRow waiting) {
    return RowKeys.due(partition, waiting.dueMillis(), waiting.offset());
  }
}
