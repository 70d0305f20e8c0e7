package dev.funes.broker.queue.engine;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of a partition: the unsettled records that the leader keeps in memory. Each range is
 * also a row, which {@link #flush} brings up to date.
 */
final class UnsettledWindow {
  static final int RECORDS_MAX = 10_000;

  private static final int ROW_BYTES = 48;
  private static final Comparator<UnsettledRange> BY_TIME =
      Comparator.comparingLong(UnsettledRange::millis).thenComparingLong(UnsettledRange::to);

  private final RowDraft rows;
  private final int partition;

  /** By {@link UnsettledRange#to}, like {@link #eligible}. */
  private final NavigableMap<Long, UnsettledRange> runs = new TreeMap<>();

  /** The ready ranges that no other record of their key blocks. */
  private final NavigableMap<Long, UnsettledRange> eligible = new TreeMap<>();

  /** The leased and delayed ranges. */
  private final NavigableSet<UnsettledRange> timed = new TreeSet<>(BY_TIME);

  private final KeyOrder keys = new KeyOrder();
  private final Map<String, Integer> leasedByHolder = new TreeMap<>();

  /** The rows that this step has changed, and whether each existed before it. */
  private final Map<Long, Boolean> changed = new TreeMap<>();

  private int size;
  private int ready;
  private int leased;

  /** Loads the stored ranges. */
  UnsettledWindow(RowDraft rows, int partition) {
    this.rows = rows;
    this.partition = partition;
    rows.scan(
            RowKeys.of(partition, RowKeys.RUN),
            RowKeys.end(partition, RowKeys.RUN),
            Integer.MAX_VALUE)
        .forEach(row -> index(RowValues.run(row), 1));
  }

  int size() {
    return size;
  }

  int ready() {
    return ready;
  }

  int leased() {
    return leased;
  }

  Map<String, Integer> leasedByHolder() {
    return leasedByHolder;
  }

  KeyOrder keys() {
    return keys;
  }

  /**
   * The ranges that end after the offset, in order. The window must not change during iteration.
   */
  Collection<UnsettledRange> from(long offset) {
    return runs.tailMap(offset, false).values();
  }

  @Nullable UnsettledRange at(long offset) {
    Map.Entry<Long, UnsettledRange> found = runs.higherEntry(offset);
    return found == null || found.getValue().from() > offset ? null : found.getValue();
  }

  @Nullable UnsettledRange firstEligible() {
    return eligible.isEmpty() ? null : eligible.firstEntry().getValue();
  }

  /** The leased or delayed range whose time ends first. */
  @Nullable UnsettledRange firstTimed() {
    return timed.isEmpty() ? null : timed.first();
  }

  @Nullable UnsettledRange first(Predicate<UnsettledRange> test) {
    for (UnsettledRange run : runs.values()) {
      if (test.test(run)) {
        return run;
      }
    }
    return null;
  }

  void add(UnsettledRange run) {
    note(run, false);
    index(run, 1);
  }

  /**
   * Counts records in the size that are about to be added as one range. Undo it before adding them.
   */
  void reserve(int records) {
    size += records;
  }

  void remove(UnsettledRange run) {
    note(run, true);
    index(run, -1);
  }

  /** Removes some offsets of a range, and returns them as a range. */
  UnsettledRange cut(UnsettledRange run, long from, long to) {
    remove(run);
    if (run.from() < from) {
      add(run.slice(run.from(), from));
    }
    if (to < run.to()) {
      add(run.slice(to, run.to()));
    }
    return run.slice(from, to);
  }

  /** Removes the first records of a range, and returns them as a range. */
  UnsettledRange cutFirst(UnsettledRange run, int recordsMax) {
    return cut(run, run.from(), Math.min(run.to(), run.from() + recordsMax));
  }

  /** Writes the rows of the ranges that have changed. */
  void flush() {
    changed.forEach(
        (to, existed) -> {
          UnsettledRange run = runs.get(to);
          if (run != null) {
            rows.put(RowKeys.of(partition, RowKeys.RUN, to), RowValues.of(run));
          } else if (existed) {
            rows.delete(RowKeys.of(partition, RowKeys.RUN, to));
          }
        });
    changed.clear();
  }

  private void note(UnsettledRange run, boolean existed) {
    boolean first = changed.putIfAbsent(run.to(), existed) == null;
    rows.reserve((first ? ROW_BYTES : 0) + (existed ? 0 : run.holder().length()));
  }

  /** Adds the range to every index if the sign is 1, and removes it if the sign is -1. */
  private void index(UnsettledRange run, int sign) {
    int records = sign * run.size();
    size += records;
    update(runs, run, sign);
    if (run.state() == UnsettledRange.State.READY) {
      ready += records;
    } else {
      var _ = sign > 0 ? timed.add(run) : timed.remove(run);
    }
    if (run.state() == UnsettledRange.State.LEASED) {
      leased += records;
      leasedByHolder.merge(run.holder(), records, (a, b) -> a + b == 0 ? null : a + b);
    }
    if (run.key() != 0) {
      update(eligible, keys.eligible(run.key()), -1);
      if (sign > 0) {
        keys.add(run);
      } else {
        keys.remove(run);
      }
      update(eligible, keys.eligible(run.key()), 1);
    } else if (run.state() == UnsettledRange.State.READY) {
      update(eligible, run, sign);
    }
  }

  private static void update(
      Map<Long, UnsettledRange> index, @Nullable UnsettledRange run, int sign) {
    if (run != null) {
      var _ = sign > 0 ? index.put(run.to(), run) : index.remove(run.to());
    }
  }
}
