package dev.funes.cli.top;

import dev.funes.client.ActivityAdmin;
import java.util.List;

/** Names the series that one sparkline shows. */
record SparklineSeries(Kind kind, String name) {
  /** The number of samples, which cover 40 seconds. */
  static final int LENGTH = 20;

  private static final int SPAN_MILLIS = LENGTH * 2_000;

  /** What the series belongs to. */
  enum Kind {
    CLUSTER_PRODUCED,
    CLUSTER_FETCHED,
    NODE,
    TOPIC,
    GROUP
  }

  List<Double> read(ActivityAdmin activity, long untilMillis) {
    long after = untilMillis - SPAN_MILLIS - 1_000;
    return switch (kind) {
      case CLUSTER_PRODUCED -> activity.clusterHistory(after).series("producedRecords");
      case CLUSTER_FETCHED -> activity.clusterHistory(after).series("fetchedRecords");
      case NODE -> activity.nodeHistory(Integer.parseInt(name), after).series("producedRecords");
      case TOPIC -> activity.topicHistory(name, after).series("producedRecords");
      case GROUP -> activity.groupHistory(name, after).series("lagRecords");
    };
  }

  /** Draws the last values, scaled from 0 to their maximum. An unknown value is a gap. */
  static String sparkline(List<Double> values, boolean unicode) {
    String levels = unicode ? "▁▂▃▄▅▆▇█" : "_.-=+*%#";
    List<Double> shown = values.subList(Math.max(0, values.size() - LENGTH), values.size());
    double max = shown.stream().filter(value -> !value.isNaN()).reduce(0.0, Math::max);
    StringBuilder line = new StringBuilder(" ".repeat(LENGTH - shown.size()));
    for (double value : shown) {
      int level =
          value > 0 ? (int) Math.max(1, Math.round(value / max * (levels.length() - 1))) : 0;
      line.append(Double.isNaN(value) ? ' ' : levels.charAt(level));
    }
    return line.toString();
  }
}
