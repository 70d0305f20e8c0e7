package dev.funes.replication.compaction;

import dev.funes.cluster.PartitionId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The partitions from which this node, as their leader, is about to remove settled records. Their
 * queues are neither rewound nor loaded meanwhile, because that could make those records needed.
 *
 * <p>A remover adds the partition before it checks the queues for the last time, and removes it
 * once its command can no longer be applied in this term. Thread-safe.
 */
public final class PendingRemovals {
  private final Map<PartitionId, Integer> counts = new ConcurrentHashMap<>();

  public void begin(PartitionId partition) {
    counts.merge(partition, 1, Integer::sum);
  }

  /** Call it once for each {@link #begin}. */
  public void end(PartitionId partition) {
    counts.computeIfPresent(partition, (_, count) -> count == 1 ? null : count - 1);
  }

  public boolean contains(PartitionId partition) {
    return counts.containsKey(partition);
  }

  public boolean containsTopic(long topicId) {
    return counts.keySet().stream().anyMatch(partition -> partition.topicId() == topicId);
  }
}
