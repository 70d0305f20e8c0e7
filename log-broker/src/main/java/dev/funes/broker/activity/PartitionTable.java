package dev.funes.broker.activity;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.PartitionsSample;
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
  /** The log start offset and the end offset of a partition. */
  record Bounds(long start, long end) {}

  /** The size of one replica of a topic. */
  record Size(long bytes, long records) {}

  /** Returns null if unknown. */
  @Nullable Bounds bounds(PartitionId id) {
    PartitionsSample sample = samples.get(placement.raftGroupOf(id).value());
    if (sample == null) {
      return null;
    }
    TopicSample topic = sample.getTopicsOrDefault(id.topicId(), TopicSample.getDefaultInstance());
    int index = Collections.binarySearch(topic.getPartitionsList(), id.partition());
    return index < 0
        ? new Bounds(0, 0)
        : new Bounds(topic.getStartOffsets(index), topic.getEndOffsets(index));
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
    long records = 0;
    for (PartitionsSample sample : samples.values()) {
      TopicSample part =
          sample.getTopicsOrDefault(topic.topicId(), TopicSample.getDefaultInstance());
      bytes += part.getSizeBytes();
      for (int i = 0; i < part.getPartitionsCount(); i++) {
        records += part.getEndOffsets(i) - part.getStartOffsets(i);
      }
    }
    return new Size(bytes, records);
  }
}
