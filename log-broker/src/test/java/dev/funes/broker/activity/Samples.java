package dev.funes.broker.activity;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.proto.v1.LagSample;
import dev.funes.proto.v1.PartitionsSample;
import dev.funes.proto.v1.TopicSample;
import java.util.List;

/** A cluster with one data Raft group and two topics, and samples of it. */
final class Samples {
  static final Topic ORDERS = new Topic("orders", 1, 1_000, LogSettings.DEFAULTS);
  static final Topic SECRET = new Topic("secret", 2, 1, LogSettings.DEFAULTS);
  static final Placement PLACEMENT =
      new Placement("test", List.of(new NodeEndpoint(new NodeId(1), "127.0.0.1", 1, 2)), 1, 1);
  static final ClusterView VIEW = ClusterView.empty(PLACEMENT).with(ORDERS).with(SECRET);

  private Samples() {}

  /** The first partitions of {@link #ORDERS}, which start at the same offset. */
  static PartitionsSample partitions(long appliedIndex, long start, long... ends) {
    TopicSample.Builder topic = TopicSample.newBuilder();
    for (int i = 0; i < ends.length; i++) {
      topic.addPartitions(i).addStartOffsets(start).addEndOffsets(ends[i]);
      topic.addPartitionBytes(0).addPartitionRemoteBytes(0);
    }
    return PartitionsSample.newBuilder()
        .setRaftGroup(1)
        .setAppliedIndex(appliedIndex)
        .putTopics(1, topic.build())
        .build();
  }

  static GroupSample group(String name, LagSample... lags) {
    return GroupSample.newBuilder().setGroup(name).addAllTopics(List.of(lags)).build();
  }

  static LagSample lag(Topic topic, long records, long oldestMillis) {
    return LagSample.newBuilder()
        .setTopicId(topic.topicId())
        .setLagRecords(records)
        .setOldestUnreadMillis(oldestMillis)
        .setRecordsPerSecond(0)
        .build();
  }

  static GroupsSample groups(long term, long version, GroupSample... groups) {
    return GroupsSample.newBuilder()
        .setRaftGroup(1)
        .setTerm(term)
        .setVersion(version)
        .addAllGroups(List.of(groups))
        .build();
  }
}
