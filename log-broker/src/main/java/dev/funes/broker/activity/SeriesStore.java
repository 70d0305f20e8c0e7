package dev.funes.broker.activity;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The recent values of many figures, in bounded memory. A figure that has always been 0 takes no
 * space. If too many figures keep changing, each keeps fewer rounds. Not thread-safe.
 */
final class SeriesStore<K> {
  private final int roundsMax;
  private final int seriesMax;
  private final int changesMax;
  private final Map<K, StepSeries> series = new HashMap<>();
  private int round = -1;

  /** The last round in which a value was dropped. Until then, a missing series is not 0. */
  private int overflowRound = -1;

  /**
   * @param changesMax for all series together, besides a few for each
   */
  SeriesStore(int roundsMax, int seriesMax, int changesMax) {
    this.roundsMax = roundsMax;
    this.seriesMax = seriesMax;
    this.changesMax = changesMax;
  }

  /** Adds a round. The figures that are not in the map are 0. */
  void append(Map<K, Double> values) {
    round++;
    int oldest = Math.max(0, round - roundsMax + 1);
    int zeroSince = overflowRound + 1;
    for (K key : values.keySet()) {
      if (series.containsKey(key)) {
        continue;
      }
      if (series.size() >= seriesMax) {
        overflowRound = round;
        continue;
      }
      StepSeries added = new StepSeries();
      if (zeroSince < round) {
        added.set(zeroSince, 0, oldest, 2);
      }
      series.put(key, added);
    }
    long changing = series.values().stream().filter(each -> each.changeCount() > 1).count();
    int share = Math.clamp(changesMax / Math.max(1, changing), 2, roundsMax);
    series.forEach((key, each) -> each.set(round, values.getOrDefault(key, 0.0), oldest, share));
    series.values().removeIf(each -> each.isZeroSince(Math.max(oldest, zeroSince)));
  }

  /** The values of the last rounds, oldest first. */
  double[] read(K key, int count) {
    int first = round - count + 1;
    StepSeries found = series.get(key);
    if (found != null) {
      return found.read(first, count);
    }
    double[] zeros = new double[count];
    Arrays.fill(zeros, 0, Math.clamp(overflowRound - first + 1L, 0, count), Double.NaN);
    return zeros;
  }

  /** The figures that have a series. Removing a key removes its series. */
  Set<K> keys() {
    return series.keySet();
  }

  /** The number of changes for which memory is allocated. */
  long capacity() {
    return series.values().stream().mapToLong(StepSeries::capacity).sum();
  }
}
