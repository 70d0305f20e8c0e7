package dev.funes.broker.queue.engine.rows;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one kind that a partition keeps on disk by offset. Their count and lowest offset are
 * in memory, so that a scan does not have to pass the tombstones of deleted rows again.
 */
public final class OffsetRows {
  private final RowDraft rows;
  private final int partition;
  private final byte kind;
  private long count;

  /** No row has a lower offset. */
  private long lowest;

  private boolean lowestExists;

  public OffsetRows(RowDraft rows, int partition, byte kind, long count) {
    this.rows = rows;
    this.partition = partition;
    this.kind = kind;
    this.count = count;
  }

  public long count() {
    return count;
  }

  /** Returns {@code Long.MAX_VALUE} if there is no row. */
  public long lowest() {
    if (count == 0) {
      return Long.MAX_VALUE;
    }
    if (!lowestExists) {
      lowest = RowKeys.offset(scan(lowest, Long.MAX_VALUE, 1).getFirst().key());
      lowestExists = true;
    }
    return lowest;
  }

  public StoredRows.@Nullable Entry get(long offset) {
    if (count == 0 || offset < lowest) {
      return null;
    }
    byte[] key = key(offset);
    byte[] value = rows.get(key);
    return value == null ? null : new StoredRows.Entry(key, value);
  }

  public List<StoredRows.Entry> scan(long from, long to, int rowsMax) {
    return rows.scan(key(Math.max(from, lowest)), key(to), (int) Math.min(rowsMax, count));
  }

  /** The offset must not have a row. */
  public void add(long offset, byte[] value) {
    rows.put(key(offset), value);
    if (count++ == 0 || offset <= lowest) {
      lowest = offset;
      lowestExists = true;
    }
  }

  /** The offset must have a row. */
  public void remove(long offset) {
    rows.delete(key(offset));
    count--;
    if (offset == lowest) {
      lowest++;
      lowestExists = false;
    }
  }

  private byte[] key(long offset) {
    return RowKeys.of(partition, kind, offset);
  }
}
