package dev.funes.replication.node;

import dev.funes.cluster.CatalogEntry;
import dev.funes.cluster.CatalogKind;
import dev.funes.cluster.CatalogUpdate;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicChange;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sums the partitions of all queues, from the changes of the metadata. Thread-safe. */
final class QueuePartitionCount {
  private final Map<Long, Integer> queuesByTopic = new HashMap<>();
  private ClusterView view;
  private long total; // By the partition counts of that view.

  QueuePartitionCount(ClusterView view) {
    this.view = view;
  }

  synchronized void update(CatalogUpdate update) {
    update.keys().stream()
        .filter(key -> key.kind() == CatalogKind.QUEUE)
        .distinct()
        .forEach(key -> {
          add(update.before().get(key), -1);
          add(update.after().get(key), 1);
        });
  }

  synchronized long total(ClusterView now) {
    for (TopicChange change : now.changesSince(view)) {
      total +=
          queuesOf(change.topic()) * (partitions(change.after()) - partitions(change.before()));
    }
    view = now;
    return total;
  }

  synchronized int queuesOf(Topic topic) {
    return queuesByTopic.getOrDefault(topic.topicId(), 0);
  }

  private void add(@Nullable CatalogEntry queue, int count) {
    if (queue != null) {
      queuesByTopic.merge(queue.topicId(), count, (a, b) -> a + b == 0 ? null : a + b);
      total += count * partitions(view.topic(queue.topicId()));
    }
  }

  private static long partitions(@Nullable Topic topic) {
    return topic == null ? 0 : topic.partitionCount();
  }
}
