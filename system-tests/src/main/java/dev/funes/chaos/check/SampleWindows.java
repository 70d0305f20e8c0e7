package dev.funes.chaos.check;

import dev.funes.chaos.history.Op;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Earlier and later samples of one node, to be compared. */
record SampleWindows(List<Op.Sample> early, List<Op.Sample> late) {

  /** Native memory rises for this long on a slow machine, as code is compiled and pools fill. */
  private static final long WARM_UP_NANOS = TimeUnit.MINUTES.toNanos(2);

  /**
   * Returns windows for native memory, which never compare a warm process with an earlier one that
   * was still warming up. The baseline is the first warm samples from the early window on. Without
   * any, only the late samples of processes that are still warming up count.
   *
   * @param all the node's samples in time order, including those of both windows
   */
  SampleWindows equallyWarm(List<Op.Sample> all, long widthNanos) {
    Map<Long, Long> firstNanos = new HashMap<>();
    all.forEach(sample -> firstNanos.putIfAbsent(sample.pid(), sample.invokedNanos()));
    Predicate<Op.Sample> isWarm =
        sample ->
            sample.invokedNanos() - firstNanos.getOrDefault(sample.pid(), 0L) >= WARM_UP_NANOS;
    List<Op.Sample> lateWarm = late.stream().filter(isWarm).toList();
    if (lateWarm.isEmpty()) {
      return this;
    }
    List<Op.Sample> warm =
        all.stream()
            .filter(isWarm)
            .filter(sample -> sample.invokedNanos() >= early.getFirst().invokedNanos())
            .filter(sample -> sample.invokedNanos() < late.getFirst().invokedNanos())
            .toList();
    if (warm.isEmpty()) {
      return new SampleWindows(early, late.stream().filter(isWarm.negate()).toList());
    }
    long endNanos = warm.getFirst().invokedNanos() + widthNanos;
    return new SampleWindows(
        warm.stream().filter(sample -> sample.invokedNanos() <= endNanos).toList(), lateWarm);
  }
}
