package dev.funes.cli.perf;

import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/**
 * Latency by percentile, on an axis where 90%, 99%, 99.9% and so on are evenly spaced.
 *
 * @param nines the last point's percentile as a number of nines: 2 is 99%
 */
record PercentileCurve(List<Point> points, double nines) {
  private static final int STEPS_PER_HALVING = 8;
  private static final double NANOS_PER_MILLI = 1e6;

  /** The position of the median, about 0.3 nines. */
  private static final double HALF = -Math.log10(0.5);

  /** An axis label and its position. */
  record Mark(String name, double nines) {}

  /** The latency at a percentile, which is given in nines. */
  record Point(double nines, double millis) {}

  PercentileCurve {
    points = List.copyOf(points);
  }

  /** Builds the curve from a non-empty histogram of nanoseconds. */
  static PercentileCurve of(Histogram nanos) {
    double last = Math.max(1, Math.log10((double) nanos.getTotalCount()));
    List<Point> points = new ArrayList<>();
    for (HistogramIterationValue value : nanos.percentiles(STEPS_PER_HALVING)) {
      double rest = 1 - value.getPercentileLevelIteratedTo() / 100;
      double x = rest <= 0 ? last : Math.min(last, -Math.log10(rest));
      points.add(new Point(x, millis(value.getValueIteratedTo())));
    }
    return new PercentileCurve(points, last);
  }

  private static double millis(long nanos) {
    return Math.max(nanos, 1) / NANOS_PER_MILLI;
  }

  /** Returns a latency scale that covers all points. */
  LogScale scale() {
    return LogScale.over(points.getFirst().millis(), points.getLast().millis());
  }

  /** Returns the axis labels: 0%, 50%, 90% and so on, up to the last point. */
  List<Mark> marks() {
    List<Mark> marks = new ArrayList<>(List.of(new Mark("0%", 0), new Mark("50%", HALF)));
    for (int count = 1; count <= nines; count++) {
      marks.add(new Mark(name(count), count));
    }
    return marks;
  }

  private static String name(int nines) {
    return switch (nines) {
      case 1 -> "90%";
      case 2 -> "99%";
      default -> "99." + "9".repeat(nines - 2) + "%";
    };
  }
}
