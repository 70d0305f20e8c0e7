package dev.funes.broker.activity;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.PartitionsSample;
import dev.funes.proto.v1.SparsePartition;
import dev.funes.proto.v1.TopicSample;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The offsets and sizes of all partitions, as their leaders reported them.
 *
 * @param samples by Raft group; lacks the Raft groups without a recent report
 */
record PartitionTable(Placement placement, Map<Integer, PartitionsSample> samples) {
  /**
   * The offsets of a partition that consumers can read.
   *
   * @param end the stable offset
   * @param records the stored records, also those that consumers do not get
   * @param dense true if consumers get a record for every offset
   */
  record Bounds(long start, long end, long records, boolean dense) {
    static final Bounds EMPTY = new Bounds(0, 0, 0, true);
  }

  /** The size of one replica of a topic, and of what is only in the object store. */
  record Size(long bytes, long remoteBytes, long records) {}

  /** Returns null if unknown. */
  @Nullable Bounds bounds(PartitionId id) {
    PartitionsSample sample = samples.get(placement.raftGroupOf(id).value());
    if (sample == null) {
      return null;
    }
    TopicSample topic = sample.getTopicsOrDefault(id.topicId(), TopicSample.getDefaultInstance());
    int index = Collections.binarySearch(topic.getPartitionsList(), id.partition());
    return index < 0 ? Bounds.EMPTY : bounds(topic, index);
  }

  private static Bounds bounds(TopicSample topic, int index) {
    long start = topic.getStartOffsets(index);
    long end = topic.getEndOffsets(index);
    SparsePartition sparse = topic.getSparseMap().get(topic.getPartitions(index));
    return sparse == null
        ? new Bounds(start, end, end - start, true)
        : new Bounds(start, sparse.getStableOffset(), sparse.getStoredRecords(), false);
  }

  /** Returns null if a partition is unknown. */
  @Nullable Size size(Topic topic) {
    if (samples.size() < placement.dataRaftGroups().size()
        && !topic
            .partitions()
            .allMatch(id -> samples.containsKey(placement.raftGroupOf(id).value()))) {
      return null;
    }
    long bytes = 0;
    long remoteBytes = 0;
    long records = 0;
    for (PartitionsSample sample : samples.values()) {
      TopicSample part =
          sample.getTopicsOrDefault(topic.topicId(), TopicSample.getDefaultInstance());
      bytes += part.getSizeBytes();
      remoteBytes += part.getRemoteBytes();
      for (int i = 0; i < part.getPartitionsCount(); i++) {
        records += bounds(part, i).records;
      }
    }
    return new Size(bytes, remoteBytes, records);
  }
}
