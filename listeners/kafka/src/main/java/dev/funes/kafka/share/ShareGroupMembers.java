package dev.funes.kafka.share;

import dev.funes.broker.Capacity;
import dev.funes.broker.quota.SharedCap;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The members of the share groups that this node coordinates. They are not stored: every member
 * gets every partition, so a new coordinator learns all that it needs from heartbeats. Thread-safe.
 */
final class ShareGroupMembers {
  static final int PER_GROUP_MAX = 1_000;

  /** Bounds the memory of the node: each member counts once, and once for each topic name. */
  private static final int WEIGHT_MAX = 200_000;

  private static final int MODEST_GROUP_WEIGHT_MAX = 100;

  /**
   * One member, as of its last heartbeat.
   *
   * @param assignment the topics whose partitions it gets, with their counts, by topic id
   * @param deadlineMillis when its session times out
   */
  record Member(
      String id,
      int epoch,
      @Nullable String rack,
      String clientId,
      String host,
      List<String> topics,
      Map<Long, Integer> assignment,
      long deadlineMillis) {
    private int weight() {
      return 1 + topics.size();
    }
  }

  private final Map<String, SortedMap<String, Member>> groups = new HashMap<>();
  private int weight;

  void registerCapacity(MeterRegistry registry) {
    Capacity.SHARE_GROUP_MEMBERS.register(registry, PER_GROUP_MAX, this::mostMembers);
    Capacity.SHARE_SUBSCRIPTIONS.register(registry, WEIGHT_MAX, this::weight);
  }

  private synchronized int mostMembers() {
    return groups.values().stream().mapToInt(Map::size).max().orElse(0);
  }

  private synchronized int weight() {
    return weight;
  }

  synchronized @Nullable Member find(String group, String id) {
    return groups.getOrDefault(group, Collections.emptySortedMap()).get(id);
  }

  synchronized List<Member> of(String group) {
    return List.copyOf(groups.getOrDefault(group, Collections.emptySortedMap()).values());
  }

  /** Adds or replaces a member. Throws GROUP_MAX_SIZE_REACHED at a limit. */
  synchronized void put(String group, Member member) {
    Member before = find(group, member.id());
    int added = member.weight() - (before == null ? 0 : before.weight());
    if (before == null && of(group).size() >= PER_GROUP_MAX) {
      throw Errors.GROUP_MAX_SIZE_REACHED.exception(
          "a share group has at most " + PER_GROUP_MAX + " members");
    }
    if (added > 0
        && weight + added > WEIGHT_MAX
        && weight + added > SharedCap.limit(WEIGHT_MAX, isModest(group, added))) {
      throw Errors.GROUP_MAX_SIZE_REACHED.exception(
          "a node coordinates at most "
              + WEIGHT_MAX
              + " share group members and subscribed topics");
    }
    groups.computeIfAbsent(group, _ -> new TreeMap<>()).put(member.id(), member);
    weight += added;
  }

  private boolean isModest(String group, int added) {
    return of(group).stream().mapToInt(Member::weight).sum() + added <= MODEST_GROUP_WEIGHT_MAX;
  }

  synchronized void remove(String group, String id) {
    SortedMap<String, Member> members = groups.get(group);
    Member removed = members == null ? null : members.remove(id);
    if (members != null && removed != null) {
      weight -= removed.weight();
      if (members.isEmpty()) {
        groups.remove(group);
      }
    }
  }

  /** Removes the members whose sessions have timed out. */
  synchronized void expire(long nowMillis) {
    for (String group : List.copyOf(groups.keySet())) {
      of(group).stream()
          .filter(member -> nowMillis > member.deadlineMillis())
          .forEach(member -> remove(group, member.id()));
    }
  }

  GroupState state(String group) {
    return of(group).isEmpty() ? GroupState.EMPTY : GroupState.STABLE;
  }

  void requireEmpty(String group) {
    if (!of(group).isEmpty()) {
      throw Errors.NON_EMPTY_GROUP.exception("the share group has members; stop them first");
    }
  }
}
