package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.GetActivityHistoryResponse;
import dev.funes.proto.v1.Series;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/** The last half minute of an activity history. */
final class RecentActivity {
  static final long WINDOW_MILLIS = 30_000;
  static final RecentActivity NONE =
      new RecentActivity(GetActivityHistoryResponse.getDefaultInstance());

  /** Over a shorter time, the slope of the lag shows only the interval between commits. */
  private static final long SLOPE_SPAN_MILLIS_MIN = 8_000;

  private final GetActivityHistoryResponse history;

  private record Sample(long millis, double value) {}

  RecentActivity(GetActivityHistoryResponse history) {
    this.history = history;
  }

  /** The mean of the known values after a time. */
  OptionalDouble mean(String series, long afterMillis) {
    return samples(series, afterMillis).stream().mapToDouble(Sample::value).average();
  }

  OptionalDouble mean(String series) {
    return mean(series, 0);
  }

  /** The change per second after a time, by least squares. Empty if there are too few samples. */
  OptionalDouble slope(String series, long afterMillis) {
    List<Sample> samples = samples(series, afterMillis);
    if (samples.isEmpty()
        || samples.getLast().millis - samples.getFirst().millis < SLOPE_SPAN_MILLIS_MIN) {
      return OptionalDouble.empty();
    }
    double meanMillis = samples.stream().mapToLong(Sample::millis).average().orElseThrow();
    double covariance = 0;
    double variance = 0;
    for (Sample sample : samples) {
      double seconds = (sample.millis - meanMillis) / 1_000;
      covariance += seconds * (sample.value - samples.getFirst().value);
      variance += seconds * seconds;
    }
    return OptionalDouble.of(covariance / variance);
  }

  private List<Sample> samples(String name, long afterMillis) {
    List<Sample> samples = new ArrayList<>();
    for (Series series : history.getSeriesList()) {
      for (int i = 0; series.getName().equals(name) && i < series.getValuesCount(); i++) {
        if (history.getTimeMillis(i) > afterMillis && !Double.isNaN(series.getValues(i))) {
          samples.add(new Sample(history.getTimeMillis(i), series.getValues(i)));
        }
      }
    }
    return samples;
  }
}
