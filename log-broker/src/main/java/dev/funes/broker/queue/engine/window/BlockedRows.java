package dev.funes.broker.queue.engine.window;

import static java.util.Objects.requireNonNull;

import dev.funes.broker.queue.engine.rows.BlockedTotals;
import dev.funes.broker.queue.engine.rows.OffsetRows;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.RowValues;
import dev.funes.broker.queue.engine.rows.StoredRows;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import dev.funes.broker.queue.engine.rows.WaitingRow;
import dev.funes.broker.queue.engine.step.QueueStep;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The ready records of a partition that wait behind an earlier one of their key and did not fit the
 * window. They are on disk by offset and by key. After {@link #unblock}, the first record of every
 * key is in the window, which bounds the keys in memory. Not thread-safe.
 */
public final class BlockedRows {
  public static final int RECORDS_MAX = 1_000_000;

  /** What moving one record into the window writes. */
  private static final int UNBLOCK_BYTES = 100;

  private final RowDraft rows;
  private final int partition;
  private final OffsetRows byOffset;

  /** The lowest offset of each key. */
  private final Map<Long, Long> firstByKey = new TreeMap<>();

  /** The keys whose first record may have left the window. */
  private final NavigableSet<Long> touched = new TreeSet<>();

  /** With message groups, the keys whose first record without a lease may be on disk. */
  private final NavigableSet<Long> mayFollow = new TreeSet<>();

  private final boolean hasGroups;
  private BlockedTotals stored;
  private long valueBytes;

  public BlockedRows(RowDraft rows, int partition, boolean hasGroups) {
    byte[] row = rows.get(RowKeys.of(partition, RowKeys.BLOCKED_TOTALS));
    this.hasGroups = hasGroups;
    this.rows = rows;
    this.partition = partition;
    this.stored = row == null ? BlockedTotals.NONE : RowValues.blockedTotals(row);
    this.byOffset = new OffsetRows(rows, partition, RowKeys.BLOCKED, stored.count());
    this.valueBytes = stored.valueBytes();
    byte[] end = RowKeys.end(partition, RowKeys.BLOCKED_BY_KEY);
    for (WaitingRow first = first(RowKeys.of(partition, RowKeys.BLOCKED_BY_KEY), end);
        first != null;
        first = first(endOf(first.key()), end)) {
      firstByKey.put(first.key(), first.offset());
      noteFollower(first.key());
    }
  }

  public long count() {
    return byOffset.count();
  }

  public long valueBytes() {
    return valueBytes;
  }

  public long lowestOffset() {
    return byOffset.lowest();
  }

  public boolean contains(long offset) {
    return byOffset.get(offset) != null;
  }

  public boolean hasKey(long key) {
    return firstByKey.containsKey(key);
  }

  public List<WaitingRow> scan(long from, long to, int rowsMax) {
    return byOffset.scan(from, to, rowsMax).stream().map(RowValues::waiting).toList();
  }

  /** Adds a record that was unread. */
  public void add(UnsettledRange record) {
    byte[] value =
        RowValues.of(new WaitingRow(record.from(), 0, 0, 0, record.key(), false, record.traits()));
    byOffset.add(record.from(), value);
    rows.put(RowKeys.blocked(partition, record.key(), record.from()), value);
    firstByKey.putIfAbsent(record.key(), record.from());
    noteFollower(record.key());
    valueBytes += record.traits().valueBytes();
  }

  public void remove(WaitingRow blocked) {
    byte[] key = RowKeys.blocked(partition, blocked.key(), blocked.offset());
    byOffset.remove(blocked.offset());
    rows.delete(key);
    valueBytes -= blocked.traits().valueBytes();
    if (firstByKey.remove(blocked.key(), blocked.offset())) {
      WaitingRow next = first(RowKeys.after(key), endOf(blocked.key()));
      if (next != null) {
        firstByKey.put(next.key(), next.offset());
      } else {
        mayFollow.remove(blocked.key());
      }
    }
  }

  /** Removes and returns the record at an offset that has a row. */
  public UnsettledRange take(long offset) {
    WaitingRow blocked = RowValues.waiting(requireNonNull(byOffset.get(offset)));
    remove(blocked);
    return blocked.ready();
  }

  /**
   * Returns the key's lowest offset if it precedes the range or there is no range; otherwise -1.
   */
  public long firstBefore(long key, @Nullable UnsettledRange range) {
    long first = firstByKey.getOrDefault(key, -1L);
    return range == null || first < range.from() ? first : -1;
  }

  /** Notes that a record of the key has been removed from the window. */
  public void touch(long key) {
    noteFollower(key);
    if (hasKey(key) && touched.add(key)) {
      rows.reserve(UNBLOCK_BYTES);
    }
  }

  /**
   * Moves each record that is now the first of its key to its predecessor's place in the window.
   */
  public void unblock(UnsettledWindow window) {
    while (!touched.isEmpty()) {
      long key = touched.removeFirst();
      long offset = firstBefore(key, window.keys().after(key, -1));
      if (offset >= 0) {
        window.add(take(offset));
      }
    }
  }

  /** Moves the records that follow the leases of their key into the window, while it has room. */
  public void admitFollowers(QueueStep step, UnsettledWindow window) {
    while (!mayFollow.isEmpty() && window.capacity(step) > 0 && step.hasBudget()) {
      long key = mayFollow.removeFirst();
      long offset = firstBefore(key, window.keys().firstUnleased(key));
      if (offset >= 0) {
        step.countWindowRecord();
        window.add(take(offset));
      }
    }
  }

  public void flush() {
    BlockedTotals totals = new BlockedTotals(count(), valueBytes);
    if (!totals.equals(stored)) {
      byte[] key = RowKeys.of(partition, RowKeys.BLOCKED_TOTALS);
      if (totals.count() == 0) {
        rows.delete(key);
      } else {
        rows.put(key, RowValues.of(totals));
      }
      stored = totals;
    }
  }

  private void noteFollower(long key) {
    if (hasGroups && hasKey(key)) {
      mayFollow.add(key);
    }
  }

  private @Nullable WaitingRow first(byte[] from, byte[] to) {
    List<StoredRows.Entry> found = count() == 0 ? List.of() : rows.scan(from, to, 1);
    return found.isEmpty() ? null : RowValues.waiting(found.getFirst());
  }

  private byte[] endOf(long key) {
    return RowKeys.blocked(partition, key, Long.MAX_VALUE);
  }
}
