package dev.funes.cluster;

/**
 * Identifies a partition permanently. A topic that is recreated with the same name gets a new id.
 *
 * @param topicId assigned by the metadata Raft group, starting at 1
 * @param partition starts at 0
 */
public record PartitionId(long topicId, int partition) implements Comparable<PartitionId> {

  public PartitionId {
    if (topicId < 1) {
      throw new IllegalArgumentException("topic id must be 1 or more, was " + topicId);
    }
    if (partition < 0) {
      throw new IllegalArgumentException("partition must be 0 or more, was " + partition);
    }
  }

  @Override
  public int compareTo(PartitionId other) {
    int byTopic = Long.compare(topicId, other.topicId);
    return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
  }

  @Override
  public String toString() {
    return topicId + "/" + partition;
  }
}
