package dev.funes.chaos.check;

import dev.funes.chaos.history.Op;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/** Earlier and later samples of one node, to be compared. */
record SampleWindows(List<Op.Sample> early, List<Op.Sample> late) {

  /** Native memory rises for this long on a slow machine, as code is compiled and pools fill. */
  private static final long WARM_UP_NANOS = TimeUnit.MINUTES.toNanos(2);

  /**
   * Returns windows for native memory, which depends on a process's age until it is warm. The
   * baseline is the first samples of the greatest age from the early window on. The late window
   * keeps the samples that are not older than those, and only the warm ones if it has any.
   *
   * @param all the node's samples in time order, including those of both windows
   */
  SampleWindows byProcessAge(List<Op.Sample> all, long widthNanos) {
    Map<Long, Long> firstNanos = new HashMap<>();
    all.forEach(sample -> firstNanos.putIfAbsent(sample.pid(), sample.invokedNanos()));
    ToLongFunction<Op.Sample> age =
        sample ->
            Math.min(
                WARM_UP_NANOS, sample.invokedNanos() - firstNanos.getOrDefault(sample.pid(), 0L));
    List<Op.Sample> before =
        all.stream()
            .filter(sample -> !sample.young())
            .filter(sample -> sample.invokedNanos() >= early.getFirst().invokedNanos())
            .filter(sample -> sample.invokedNanos() < late.getFirst().invokedNanos())
            .toList();
    long oldest = before.stream().mapToLong(age).max().orElseThrow();
    List<Op.Sample> baseline = aged(before, age, oldest, oldest);
    long endNanos = baseline.getFirst().invokedNanos() + widthNanos;

    long lateAgeMax = Math.max(oldest, late.stream().mapToLong(age).min().orElseThrow());
    List<Op.Sample> warm = aged(late, age, WARM_UP_NANOS, lateAgeMax);
    return new SampleWindows(
        baseline.stream().filter(sample -> sample.invokedNanos() <= endNanos).toList(),
        warm.isEmpty() ? aged(late, age, 0, lateAgeMax) : warm);
  }

  private static List<Op.Sample> aged(
      List<Op.Sample> samples, ToLongFunction<Op.Sample> age, long min, long max) {
    return samples.stream()
        .filter(sample -> age.applyAsLong(sample) >= min && age.applyAsLong(sample) <= max)
        .toList();
  }
}
