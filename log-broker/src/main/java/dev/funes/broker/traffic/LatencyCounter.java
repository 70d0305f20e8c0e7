package dev.funes.broker.traffic;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/** Counts latencies in buckets that grow by 19% each, from 50 microseconds up. Thread-safe. */
public final class LatencyCounter {
  private static final int BUCKETS = 80;
  private static final long[] BOUNDS_NANOS =
      IntStream.range(0, BUCKETS).mapToLong(i -> (long) (50_000 * Math.pow(2, i / 4.0))).toArray();

  private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);

  public void add(long nanos) {
    int found = Arrays.binarySearch(BOUNDS_NANOS, nanos);
    counts.incrementAndGet(Math.min(found >= 0 ? found : -found - 1, BUCKETS - 1));
  }

  /** The count of each bucket. */
  public List<Long> counts() {
    return IntStream.range(0, BUCKETS).mapToObj(counts::get).toList();
  }

  /** Returns the counts that were added between two results of {@link #counts}. */
  public static long[] between(List<Long> earlier, List<Long> later) {
    long[] added = new long[BUCKETS];
    for (int i = 0; i < Math.min(BUCKETS, later.size()); i++) {
      added[i] = later.get(i) - (i < earlier.size() ? earlier.get(i) : 0);
    }
    return added;
  }

  /** The upper bound of the bucket with the 99th percentile of all these counts; NaN if empty. */
  public static double p99Millis(List<long[]> histograms) {
    long total = histograms.stream().flatMapToLong(Arrays::stream).sum();
    long seen = 0;
    for (int i = 0; i < BUCKETS && total > 0; i++) {
      for (long[] histogram : histograms) {
        seen += histogram[i];
      }
      if (seen >= total * 0.99) {
        return BOUNDS_NANOS[i] / 1e6;
      }
    }
    return Double.NaN;
  }
}
