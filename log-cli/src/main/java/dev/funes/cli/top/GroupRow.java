package dev.funes.cli.top;

import dev.funes.client.GroupActivity;
import dev.funes.client.TopicLag;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group with its figures over all topics. A figure is NaN if it is unknown for one topic. */
record GroupRow(GroupActivity group, double lagRecords, double lagMillis, double recordsPerSecond) {
  static GroupRow of(GroupActivity group) {
    List<TopicLag> topics = group.topics();
    return new GroupRow(
        group,
        topics.stream().mapToDouble(lag -> orNaN(lag.lagRecords())).sum(),
        topics.stream().mapToDouble(lag -> orNaN(lag.lagMillis())).max().orElse(0),
        topics.stream().mapToDouble(lag -> orNaN(lag.recordsPerSecond())).sum());
  }

  /** A group has no lag until it has committed an offset. */
  boolean hasOffsets() {
    return !group.topics().isEmpty();
  }

  static double orNaN(@Nullable Number value) {
    return value == null ? Double.NaN : value.doubleValue();
  }
}
