package dev.funes.broker.routing;

import dev.funes.log.PartitionLog;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Converts between distances in offsets and in the records that a reader would get. The log counts
 * its stored records cheaply, but aborted ones have to be read. Those beyond a limit on the bytes
 * read, and those in the object store, count as records. One thread uses an instance, for one
 * lookup.
 */
public final class RecordCounts {
  /** Lag is counted for many partitions every few seconds. */
  private static final long COUNT_BYTES_MAX = 1 << 20;

  /** The offsets of an aborted batch. Each has a record, because compaction drops it whole. */
  private record Range(long from, long to) {}

  private final IsolatedLog log;
  private long bytesLeft;

  private RecordCounts(IsolatedLog log, long bytesMax) {
    this.log = log;
    this.bytesLeft = bytesMax;
  }

  /**
   * Counts stored records, aborted ones included. Returns an upper bound if the log cannot be read.
   */
  public static long stored(PartitionLog log, long from, long to) {
    try {
      return log.recordsBetween(from, to).orElse(to - from);
    } catch (IllegalStateException | UncheckedIOException e) {
      return to - from;
    }
  }

  /** Returns the number of records from one offset up to another, or an upper bound. */
  public static long between(IsolatedLog log, long from, long to) {
    RecordCounts counts = new RecordCounts(log, COUNT_BYTES_MAX);
    return from >= to ? 0 : counts.count(from, to, counts.aborted(from, to));
  }

  /**
   * Returns the offset that lies a number of records after an offset, or before it if the number is
   * negative. The result is between the log start offset and the reader's end. Each offset outside
   * that range counts as a record.
   */
  static long shift(IsolatedLog log, long offset, long records) {
    long start = log.log().logStartOffset();
    long end = log.end();
    long from = Math.clamp(offset, start, end);
    long outside = Math.abs(offset - from);
    if (outside > 0 && (offset > end) == (records > 0)) {
      return from; // It moves further away from the log.
    }
    RecordCounts counts = new RecordCounts(log, RecordSearch.SCAN_BYTES_MAX);
    return records >= 0
        ? counts.forward(from, records - outside, end)
        : counts.backward(from, -Math.max(records, -Long.MAX_VALUE) - outside, start);
  }

  private long forward(long from, long records, long end) {
    long low = from;
    long missing = records;
    for (long window = missing; missing > 0 && low < end; window *= 2) {
      long high = low + Math.min(window, end - low);
      List<Range> aborted = aborted(low, high);
      long count = count(low, high, aborted);
      if (count >= missing) {
        long first = low;
        long wanted = missing;
        return least(low, high, to -> count(first, to, aborted) >= wanted);
      }
      missing -= count;
      low = high;
    }
    return low;
  }

  private long backward(long from, long records, long start) {
    long high = from;
    long missing = records;
    for (long window = missing; missing > 0 && high > start; window *= 2) {
      long low = high - Math.min(window, high - start);
      List<Range> aborted = aborted(low, high);
      long count = count(low, high, aborted);
      if (count >= missing) {
        long last = high;
        long wanted = missing;
        return least(low + 1, high, first -> count(first, last, aborted) < wanted) - 1;
      }
      missing -= count;
      high = low;
    }
    return high;
  }

  private long count(long from, long to, List<Range> aborted) {
    long count = stored(log.log(), from, to);
    for (Range range : aborted) {
      count -= Math.max(0, Math.min(to, range.to) - Math.max(from, range.from));
    }
    return Math.max(0, count);
  }

  private List<Range> aborted(long from, long to) {
    List<Range> ranges = new ArrayList<>();
    if (log.mayHideRecords()) {
      var _ =
          log.scan(
              Math.max(from, log.log().localStartOffset()),
              to,
              bytesLeft,
              (batch, hidden) -> {
                if (hidden && !batch.isControl()) {
                  ranges.add(new Range(batch.baseOffset(), batch.nextOffset()));
                }
                bytesLeft -= batch.sizeBytes();
                return true;
              });
    }
    return ranges;
  }

  /** Returns the least offset that passes a test which {@code high} and all later offsets pass. */
  private static long least(long low, long high, LongPredicate test) {
    long from = low;
    long to = high;
    while (from < to) {
      long middle = (from + to) >>> 1;
      if (test.test(middle)) {
        to = middle;
      } else {
        from = middle + 1;
      }
    }
    return from;
  }
}
