package dev.funes.broker.queue.engine.window;

import dev.funes.broker.queue.engine.rows.PassedRow;
import dev.funes.broker.queue.engine.rows.PassedTotals;
import dev.funes.broker.queue.engine.rows.PassedValues;
import dev.funes.broker.queue.engine.rows.RowDraft;
import dev.funes.broker.queue.engine.rows.RowKeys;
import dev.funes.broker.queue.engine.rows.StoredRows;
import dev.funes.broker.queue.engine.rows.UnsettledRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Counts the passed records of a partition, and stores the counts. Not thread-safe. */
public final class PassedCounts {
  private final RowDraft draft;
  private final int partition;
  private final UnsettledWindow window;
  private final NavigableMap<Integer, Long> readyByLevel = new TreeMap<>();
  private final Map<String, Integer> leasedByHolder = new HashMap<>();
  private final Set<String> changedHolders = new TreeSet<>();
  private PassedTotals stored;
  private long rows;
  private long ready;
  private long readyBytes;
  private long leased;
  private long delayed;
  private long keyedUnleased;
  private long keyedLeased;

  /** Loads the counts, and adds the leases to those that the window counts for each holder. */
  PassedCounts(RowDraft draft, int partition, UnsettledWindow window) {
    this.draft = draft;
    this.partition = partition;
    this.window = window;
    byte[] row = draft.get(RowKeys.of(partition, RowKeys.PASSED_TOTALS));
    stored = row == null ? PassedTotals.NONE : PassedValues.totals(row);
    rows = stored.rows();
    ready = stored.ready();
    readyBytes = stored.readyBytes();
    delayed = stored.delayed();
    keyedUnleased = stored.keyedUnleased();
    keyedLeased = stored.keyedLeased();
    readyByLevel.putAll(stored.readyByLevel());
    if (ready > 0 && readyByLevel.isEmpty()) { // The short form does not name the level.
      PassedRow any = PassedValues.row(scan(RowKeys.PASSED, 1).getFirst());
      readyByLevel.put(any.range().traits().level(), ready);
    }
    if (rows > 0) {
      scan(RowKeys.PASSED_LEASES, Integer.MAX_VALUE)
          .forEach(
              each -> countLeases(RowKeys.holder(each.key()), PassedValues.count(each.value())));
    }
  }

  public long ready() {
    return ready;
  }

  public long readyBytes() {
    return readyBytes;
  }

  public long leased() {
    return leased;
  }

  public long delayed() {
    return delayed;
  }

  public boolean hasReady(int level) {
    return readyByLevel.containsKey(level);
  }

  /** Returns the next lower priority level with a ready record, or else 0. */
  public int levelBelow(int level) {
    Integer lower = readyByLevel.lowerKey(level);
    return lower == null ? 0 : lower;
  }

  long rows() {
    return rows;
  }

  long keyedUnleased() {
    return keyedUnleased;
  }

  long keyedLeased() {
    return keyedLeased;
  }

  boolean hasLeases(String holder) {
    return leasedByHolder.containsKey(holder);
  }

  /** Counts a row that is added if the sign is 1, or removed if it is -1. */
  void count(UnsettledRange range, int sign) {
    long records = (long) sign * range.size();
    long keyed = range.key() == 0 ? 0 : records;
    rows += sign;
    if (range.state() == UnsettledRange.State.LEASED) {
      keyedLeased += keyed;
      countLeases(range.holder(), (int) records);
      if (changedHolders.add(range.holder())) {
        draft.reserve(2 * Long.BYTES + range.holder().length());
      }
      return;
    }
    keyedUnleased += keyed;
    if (range.state() == UnsettledRange.State.DELAYED) {
      delayed += records;
    } else {
      ready += records;
      readyBytes += records * range.traits().valueBytes();
      readyByLevel.merge(range.traits().level(), records, (a, b) -> a + b == 0 ? null : a + b);
    }
  }

  void flush() {
    if (rows == 0 && stored.rows() == 0 && changedHolders.isEmpty()) {
      return;
    }
    for (String holder : changedHolders) {
      Integer count = leasedByHolder.get(holder);
      store(
          RowKeys.passedLeases(partition, holder),
          count == null ? null : PassedValues.ofCount(count));
    }
    changedHolders.clear();
    PassedTotals totals =
        new PassedTotals(
            ready, readyBytes, rows, delayed, keyedUnleased, keyedLeased, Map.copyOf(readyByLevel));
    if (!totals.equals(stored)) {
      store(
          RowKeys.of(partition, RowKeys.PASSED_TOTALS), rows == 0 ? null : PassedValues.of(totals));
      stored = totals;
    }
  }

  private void countLeases(String holder, int records) {
    leased += records;
    leasedByHolder.merge(holder, records, (a, b) -> a + b == 0 ? null : a + b);
    window.countLeases(holder, records);
  }

  private void store(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      draft.delete(key);
    } else {
      draft.put(key, value);
    }
  }

  private List<StoredRows.Entry> scan(byte kind, int rowsMax) {
    return draft.scan(RowKeys.of(partition, kind), RowKeys.end(partition, kind), rowsMax);
  }
}
