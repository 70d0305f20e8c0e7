package dev.funes.client;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A topic and its partitions.
 *
 * @param topic the topic's metadata and configs
 * @param partitions the partitions, sorted by number
 * @param deduplication the deduplication in effect: the topic's own, extended by that of its queue
 * @param remoteRecords the records that are only in the object store, for each partition that has
 *     some
 * @param compactedPartitions the partitions from which compaction may have removed records, also
 *     under an earlier cleanup policy
 */
public record TopicDescription(
    TopicInfo topic,
    List<PartitionDescription> partitions,
    Deduplication deduplication,
    Map<Integer, RemoteRecords> remoteRecords,
    Set<Integer> compactedPartitions) {
  /** Copies the collections. */
  public TopicDescription {
    partitions = List.copyOf(partitions);
    remoteRecords = Map.copyOf(remoteRecords);
    compactedPartitions = Set.copyOf(compactedPartitions);
  }
}
