package dev.funes.broker.activity;

import dev.funes.broker.group.GroupMessages;
import dev.funes.broker.routing.Topics;
import dev.funes.cluster.ClusterView;
import dev.funes.group.StoredGroup;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.GroupState;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What was last read of one consumer group. Only the sampling thread calls it. */
final class GroupProgress {
  /** A group that is deleted and created again can repeat the id of its newest history entry. */
  private static final int REREAD_ROUNDS = 15;

  private final String name;
  private final Map<Long, TopicProgress> topics = new HashMap<>();
  private GroupState state = GroupState.GROUP_STATE_EMPTY;
  private int memberCount;
  private int recordHash;
  private long historyId = -1;
  private int readRound;

  GroupProgress(String name) {
    this.name = name;
  }

  /** Reads the offsets only if the group's history has grown. */
  void read(KeyedState keyed, int round) {
    boolean due = historyId < 0 || round - readRound >= REREAD_ROUNDS;
    byte[] stored = keyed.groupRecord(name);
    if (due || Arrays.hashCode(stored) != recordHash) {
      StoredGroup record = stored == null ? null : StoredGroup.decode(stored);
      state = GroupMessages.state(record);
      memberCount = record == null ? 0 : record.memberCount();
      recordHash = Arrays.hashCode(stored);
    }
    long newestId = keyed.historyBounds(name).newestId();
    if (!due && newestId == historyId) {
      return;
    }
    Map<Long, List<GroupOffset>> offsets =
        keyed.offsets(name).stream().collect(Collectors.groupingBy(GroupOffset::topicId));
    boolean consumed = keyed.resets(name, 0, 1).stream().allMatch(reset -> reset.id() <= historyId);
    topics.keySet().retainAll(offsets.keySet());
    offsets.forEach(
        (id, list) ->
            topics
                .computeIfAbsent(id, _ -> new TopicProgress(id, round))
                .update(list, consumed, round));
    historyId = newestId;
    readRound = round;
  }

  /** Drops the deleted topics and returns the others. */
  Collection<TopicProgress> topics(ClusterView view) {
    topics.keySet().removeIf(id -> Topics.isDeleted(view, id));
    return topics.values();
  }

  GroupSample sample(int round) {
    GroupSample.Builder sample =
        GroupSample.newBuilder().setGroup(name).setState(state).setMemberCount(memberCount);
    topics.values().forEach(topic -> sample.addTopics(topic.sample(round)));
    return sample.build();
  }
}
