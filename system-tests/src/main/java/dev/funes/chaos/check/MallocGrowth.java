package dev.funes.chaos.check;

import dev.funes.chaos.history.Op;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The part of C13 that finds small native leaks, in a node that does not restart.
 *
 * <p>Resident memory is too coarse for that: compiled code and malloc's free lists add about 1 MiB
 * a minute to it, as much as such a leak. This compares the bytes that are allocated with malloc,
 * which RocksDB, the codecs, direct buffers and arenas all use. Buffers come and go, so it takes
 * each window's median.
 */
final class MallocGrowth {
  /** Caches and pools have nearly filled after this time. */
  private static final long WARM_UP_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(4);

  /** In a run of 30 minutes, the windows are 16 apart, so a leak of 50 MiB adds 27. */
  private static final long GROWTH_BYTES_MAX = 20L << 20;

  private MallocGrowth() {}

  /**
   * @param samples those of one node, in time order
   */
  static void evaluate(int node, List<Op.Sample> samples, Verdict.Builder verdict) {
    long earlyNanos = samples.getFirst().invokedNanos() + WARM_UP_NANOS;
    long lateNanos = samples.getLast().invokedNanos() - WINDOW_NANOS;
    OptionalLong early = median(samples, earlyNanos);
    OptionalLong late = median(samples, lateNanos);
    boolean restarted = samples.stream().anyMatch(each -> each.pid() != samples.getFirst().pid());
    if (restarted || lateNanos < earlyNanos + WINDOW_NANOS || early.isEmpty() || late.isEmpty()) {
      verdict.require("malloc samples from 18 minutes of node " + node + " without a restart");
      return;
    }
    String change = "from %d to %d MiB".formatted(early.getAsLong() >> 20, late.getAsLong() >> 20);
    verdict.count("comparisons of malloc", 1).note("node " + node + ": malloc went " + change);
    if (late.getAsLong() - early.getAsLong() > GROWTH_BYTES_MAX) {
      verdict.red(
          lateNanos,
          "node %d leaks native memory: malloc grew %s; the limit is %d MiB"
              .formatted(node, change, GROWTH_BYTES_MAX >> 20));
    }
  }

  private static OptionalLong median(List<Op.Sample> samples, long fromNanos) {
    long[] values =
        samples.stream()
            .filter(sample -> sample.invokedNanos() >= fromNanos)
            .filter(sample -> sample.invokedNanos() <= fromNanos + WINDOW_NANOS)
            .mapToLong(Op.Sample::mallocBytes)
            .filter(bytes -> bytes >= 0)
            .sorted()
            .toArray();
    return values.length == 0 ? OptionalLong.empty() : OptionalLong.of(values[values.length / 2]);
  }
}
