package dev.funes.client;

import dev.funes.record.TimeWindow;

/**
 * The range, order and filter of a {@link Replay}.
 *
 * @param from the first offset to read in each partition. With a time, earlier records are left out
 * @param to the exclusive end offset in each partition. With a time, the range instead has all
 *     records with an earlier timestamp, wherever they are
 * @param order the order of records across partitions
 * @param filter an expression that records must match (see docs/guide/filters.md); empty matches
 *     all
 */
public record ReplayRange(Cut from, Cut to, Order order, String filter) {
  /** The order of records across partitions. Records of one partition are in offset order. */
  public enum Order {
    /** Merged by timestamp. Ties are broken by topic name and then by partition number. */
    BY_TIME,
    /** One partition after another, sorted by topic name and partition number. */
    BY_PARTITION
  }

  /**
   * Validates the range.
   *
   * @throws IllegalArgumentException if the cuts are empty or cover different partitions, or a
   *     partition's range ends before it starts
   */
  public ReplayRange {
    if (from.offsets().isEmpty()) {
      throw new IllegalArgumentException("from: must contain at least one partition");
    }
    if (!from.offsets().keySet().equals(to.offsets().keySet())) {
      throw new IllegalArgumentException("to: must contain the same partitions as from");
    }
    Cut limit = to.readLimit();
    from.offsets()
        .forEach((partition, offset) -> {
          long end = limit.offset(partition);
          if (end < offset) {
            throw new IllegalArgumentException(
                "to: the range of %s ends at offset %d, before its start offset %d"
                    .formatted(partition, end, offset));
          }
        });
  }

  /** Creates an unfiltered range between two cuts, ordered by time. */
  public static ReplayRange between(Cut from, Cut to) {
    return new ReplayRange(from, to, Order.BY_TIME, "");
  }

  /** Returns a copy of this range with the given filter. */
  public ReplayRange withFilter(String expression) {
    return new ReplayRange(from, to, order, expression);
  }

  /** Returns a copy of this range with the given order. */
  public ReplayRange withOrder(Order other) {
    return new ReplayRange(from, to, other, filter);
  }

  /** Returns the exclusive offsets up to which a replay looks for records. */
  public Cut end() {
    return to.readLimit();
  }

  /** Returns true if the range selects among its offsets, by a filter or by time. */
  public boolean isSelective() {
    return !filter.isEmpty() || !times().isAll();
  }

  TimeWindow times() {
    Cut.Time first = from.time();
    Cut.Time last = to.time();
    return TimeWindow.of(
        first == null ? null : first.millis(), last == null ? null : last.millis());
  }
}
