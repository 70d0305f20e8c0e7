package dev.funes.broker.queue.engine.log;

import dev.funes.replication.backup.OffsetGap;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import java.util.function.LongPredicate;

/**
 * The offsets that restores, recoveries and forced promotions have left unused in a partition.
 * Nothing marks them, so they are recognized by their length: a run of {@link
 * OffsetGap#OFFSETS_USUAL} offsets without a record is taken for a gap, and not for lost records.
 * Immutable.
 *
 * @param runs each goes from its key up to its value
 * @param searchedEnd the end offset of the log when it was last searched
 */
public record OffsetGaps(NavigableMap<Long, Long> runs, long searchedEnd) {
  public static final OffsetGaps NONE = new OffsetGaps(Collections.emptyNavigableMap(), 0);

  /** Every gap covers one of the intervals of this length completely. */
  private static final long PROBE_OFFSETS = OffsetGap.OFFSETS_USUAL / 2;

  /**
   * Adds the gaps that a log has got. Those that were trimmed stay known.
   *
   * @param records counts the records from one offset up to another
   */
  public OffsetGaps updated(long start, long end, LongBinaryOperator records) {
    // A gap is appended in parts.
    boolean mayContinue =
        end > searchedEnd && !runs.isEmpty() && runs.lastEntry().getValue() == searchedEnd;
    if (end - searchedEnd < PROBE_OFFSETS && !mayContinue) {
      return this;
    }
    NavigableMap<Long, Long> found = new TreeMap<>(runs);
    for (long probe = start; probe + PROBE_OFFSETS <= end; probe += PROBE_OFFSETS) {
      long inside = probe;
      if (records.applyAsLong(inside, inside + PROBE_OFFSETS) == 0) {
        long from =
            inside - longest(inside - start, n -> records.applyAsLong(inside - n, inside) == 0);
        long to = inside + longest(end - inside, n -> records.applyAsLong(inside, inside + n) == 0);
        Map.Entry<Long, Long> known = found.floorEntry(from);
        if (known != null && known.getValue() >= from) {
          found.merge(known.getKey(), to, Math::max);
        } else if (to - from >= OffsetGap.OFFSETS_USUAL) {
          found.subMap(from, to).clear();
          found.put(from, to);
        }
        probe = to - PROBE_OFFSETS;
      }
    }
    return new OffsetGaps(found, end);
  }

  /** Counts the offsets from one up to another that are not in a gap. */
  public long used(long from, long to) {
    long used = Math.max(0, to - from);
    for (Map.Entry<Long, Long> run : runs.entrySet()) {
      used -= Math.max(0, Math.min(to, run.getValue()) - Math.max(from, run.getKey()));
    }
    return used;
  }

  /** Returns the greatest length that passes a test which all shorter ones pass too. */
  private static long longest(long max, LongPredicate isEmpty) {
    long low = 0;
    long high = max;
    while (low < high) {
      long middle = (low + high + 1) >>> 1;
      if (isEmpty.test(middle)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
