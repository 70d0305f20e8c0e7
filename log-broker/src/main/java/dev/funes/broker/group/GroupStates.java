package dev.funes.broker.group;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.routing.ReadBarriers;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.GroupSummary;
import dev.funes.proto.v1.StoredOffset;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What is stored of consumer groups that this node coordinates. Any thread may call. */
final class GroupStates {
  private static final Comparator<StoredOffset> BY_PARTITION =
      Comparator.comparing(StoredOffset::getTopic).thenComparingInt(StoredOffset::getPartition);

  private final Replica replica;
  private final ReadBarriers barriers;

  GroupStates(Replica replica, ReadBarriers barriers) {
    this.replica = replica;
    this.barriers = barriers;
  }

  /** The state of a consumer group's raft group with everything that was committed before. */
  CompletableFuture<KeyedState> current(String group) {
    return barriers
        .read(replica.placement().raftGroupOfConsumerGroup(group))
        .thenCompose(_ -> withTopics(applied(group), group));
  }

  /** The consumer groups of a Raft group, with everything that was committed before. */
  CompletableFuture<List<GroupSummary>> summaries(RaftGroupId raftGroup) {
    return barriers.read(raftGroup).thenCompose(_ -> summaries(applied(raftGroup), false));
  }

  /** Starts again if it meets an unknown topic, for the reason given at {@link #withTopics}. */
  private CompletableFuture<List<GroupSummary>> summaries(KeyedState state, boolean synced) {
    ClusterView view = replica.view();
    List<GroupSummary> summaries = new ArrayList<>();
    for (String group : state.groups()) {
      int offsets = 0;
      for (Map.Entry<Long, Integer> topic : state.offsetCounts(group).entrySet()) {
        if (!synced && topic.getKey() > view.lastTopicId()) {
          return barriers.view().thenCompose(_ -> summaries(state, true));
        }
        offsets += view.topic(topic.getKey()) == null ? 0 : topic.getValue();
      }
      summaries.add(GroupMessages.summary(state, group, offsets));
    }
    return CompletableFuture.completedFuture(summaries);
  }

  /**
   * Offsets of topics that this node has not heard of yet would pass for offsets of deleted ones: a
   * node may lead a raft group while it still catches up with the metadata.
   */
  private CompletableFuture<KeyedState> withTopics(KeyedState state, String group) {
    long lastKnown = replica.view().lastTopicId();
    boolean behind = state.offsetCounts(group).keySet().stream().anyMatch(id -> id > lastKnown);
    return behind
        ? barriers.view().thenApply(_ -> state)
        : CompletableFuture.completedFuture(state);
  }

  /**
   * The state of a consumer group's raft group as applied here: what a command that was answered on
   * this node has changed is in it. Nothing can fail any more, so that a caller never takes for
   * undone what was done.
   */
  KeyedState applied(String group) {
    return applied(replica.placement().raftGroupOfConsumerGroup(group));
  }

  private KeyedState applied(RaftGroupId raftGroup) {
    DataGroup data = replica.dataGroup(raftGroup);
    if (data == null) {
      throw new IllegalStateException("expected a replica of raft group " + raftGroup);
    }
    return data.state();
  }

  /** Throws {@link BrokerException} when nothing at all is known of a consumer group. */
  static void requireKnown(KeyedState state, String group) {
    if (!state.hasGroup(group)) {
      throw new BrokerException(BrokerErrors.unknownGroup(group));
    }
  }

  /** The topic with this id; null when it is gone. */
  @Nullable Topic topic(long topicId) {
    return replica.view().topic(topicId);
  }

  /** For people: its name, or which one it was. */
  String topicName(long topicId) {
    Topic topic = topic(topicId);
    return topic == null ? "(deleted topic " + topicId + ")" : topic.name();
  }

  /** As messages, by topic and partition, of topics that still exist. */
  List<StoredOffset> messages(Collection<GroupOffset> offsets) {
    return offsets.stream()
        .filter(offset -> topic(offset.topicId()) != null)
        .map(this::message)
        .sorted(BY_PARTITION)
        .toList();
  }

  private StoredOffset message(GroupOffset offset) {
    StoredOffset.Builder stored =
        StoredOffset.newBuilder()
            .setTopic(topicName(offset.topicId()))
            .setPartition(offset.partition())
            .setOffset(offset.offset().offset())
            .setMetadata(offset.offset().metadata())
            .setCommitTimeMillis(offset.offset().commitTimeMillis());
    if (offset.offset().leaderEpoch() >= 0) {
      stored.setLeaderEpoch(offset.offset().leaderEpoch());
    }
    return stored.build();
  }
}
