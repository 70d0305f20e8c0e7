package dev.funes.kafka.consumer;

import dev.funes.cluster.PartitionId;
import dev.funes.group.Assignor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Translates assignors and assignments. */
final class AssignmentMapping {
  private AssignmentMapping() {}

  /** Returns null unless Kafka has a server-side assignor of this name. */
  static @Nullable Assignor assignor(@Nullable String name) {
    return switch (name) {
      case "uniform" -> Assignor.BALANCED;
      case "range" -> Assignor.RANGE;
      case null, default -> null;
    };
  }

  static String name(Assignor assignor) {
    return switch (assignor) {
      case BALANCED, RACK -> "uniform";
      case RANGE -> "range";
    };
  }

  /** Returns the sorted partition numbers by topic id. */
  static SortedMap<Long, List<Integer>> byTopic(Collection<PartitionId> partitions) {
    SortedMap<Long, List<Integer>> topics = new TreeMap<>();
    partitions.stream()
        .sorted()
        .forEach(each ->
            topics.computeIfAbsent(each.topicId(), _ -> new ArrayList<>()).add(each.partition()));
    return topics;
  }
}
