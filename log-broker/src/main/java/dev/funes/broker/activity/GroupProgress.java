package dev.funes.broker.activity;

import dev.funes.broker.group.GroupMessages;
import dev.funes.broker.routing.TopicResolver;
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
import java.util.Set;
import java.util.stream.Collectors;

/** The last sampled state of one consumer group. Only the sampling thread changes it. */
final class GroupProgress {
  /** The heap that a group, and each of its topics, takes in units of one offset. */
  private static final int OVERHEAD_WEIGHT = 3;

  private final String name;
  private final Map<Long, TopicProgress> topics = new HashMap<>();
  private GroupState state = GroupState.GROUP_STATE_EMPTY;
  private volatile int memberCount;
  private volatile int bookmarkCount;
  private int recordHash;
  private long emptySinceMillis;
  private long historyId = -1;
  private long usedMillis;
  private int weight;

  GroupProgress(String name) {
    this.name = name;
  }

  String name() {
    return name;
  }

  Set<Long> topicIds() {
    return topics.keySet();
  }

  int memberCount() {
    return memberCount;
  }

  int bookmarkCount() {
    return bookmarkCount;
  }

  boolean hasMembers() {
    return memberCount > 0;
  }

  /** The time of the last commit, or when the last member left if that is later. */
  long usedMillis() {
    return usedMillis;
  }

  int weight() {
    return weight;
  }

  /** Returns false if the group no longer exists. */
  boolean read(KeyedState keyed, int round) {
    byte[] stored = keyed.groupRecord(name);
    if (historyId < 0 || Arrays.hashCode(stored) != recordHash) {
      StoredGroup record = stored == null ? null : StoredGroup.decode(stored);
      state = GroupMessages.state(record);
      memberCount = record == null ? 0 : record.memberCount();
      emptySinceMillis = record == null ? 0 : record.emptySinceMillis();
      recordHash = Arrays.hashCode(stored);
    }
    bookmarkCount = keyed.bookmarkCount(name);
    long newestId = keyed.historyBounds(name).newestId();
    List<GroupOffset> all = keyed.offsets(name);
    Map<Long, List<GroupOffset>> offsets =
        all.stream().collect(Collectors.groupingBy(GroupOffset::topicId));
    boolean consumed = keyed.resets(name, 0, 1).stream().allMatch(reset -> reset.id() <= historyId);
    topics.keySet().retainAll(offsets.keySet());
    offsets.forEach((id, list) ->
        topics
            .computeIfAbsent(id, _ -> new TopicProgress(id, round))
            .update(list, consumed, round));
    historyId = newestId;
    usedMillis =
        all.stream()
            .mapToLong(each -> each.offset().commitTimeMillis())
            .reduce(emptySinceMillis, Math::max);
    weight = all.size() + OVERHEAD_WEIGHT * (1 + topics.size());
    return stored != null || !all.isEmpty() || keyed.hasGroup(name);
  }

  /** Drops the deleted topics and returns the others. */
  Collection<TopicProgress> topics(ClusterView view) {
    topics.keySet().removeIf(id -> TopicResolver.isDeleted(view, id));
    return topics.values();
  }

  GroupSample sample(int round) {
    GroupSample.Builder sample =
        GroupSample.newBuilder().setGroup(name).setState(state).setMemberCount(memberCount);
    topics.values().forEach(topic -> sample.addTopics(topic.sample(round)));
    return sample.build();
  }
}
