package dev.funes.kafka.cluster;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Resolves the topics and partitions of a request that ignores those that do not exist. */
final class PartitionSelection {
  private PartitionSelection() {}

  /** Returns the existing partitions by topic name, each once. A null request selects all. */
  static <T> Map<String, Set<PartitionId>> of(
      ClusterView view,
      @Nullable Collection<T> requested,
      Function<T, String> name,
      Function<T, List<Integer>> numbers) {
    Map<String, Set<PartitionId>> selected = new LinkedHashMap<>();
    if (requested == null) {
      view.topics()
          .forEach(topic ->
              selected.put(topic.name(), new LinkedHashSet<>(topic.partitions().toList())));
      return selected;
    }
    for (T entry : requested) {
      Topic topic = view.topic(name.apply(entry));
      if (topic != null) {
        numbers.apply(entry).stream()
            .filter(topic::hasPartition)
            .map(topic::partition)
            .forEach(selected.computeIfAbsent(topic.name(), _ -> new LinkedHashSet<>())::add);
      }
    }
    return selected;
  }
}
