package dev.funes.broker.activity;

import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.ClusterView;
import dev.funes.group.StoredGroup;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.proto.v1.SampleNodeRequest;
import dev.funes.state.GroupCursor;
import dev.funes.state.KeyedState;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The consumer groups of one Raft group, during one term of this node's leadership. Only the
 * sampling thread changes it; any may read its samples and counts.
 */
final class CoordinatedGroups {
  private static final int PAGE_GROUPS = 200;

  private final int raftGroup;
  private final long term;
  private final Map<String, GroupProgress> groups = new ConcurrentHashMap<>();
  private final Queue<String> unread = new ArrayDeque<>();
  private final GroupCursor cursor = new GroupCursor();
  private boolean passDue = true;
  private boolean evicted;
  private boolean complete;

  private long weightWithoutMembers;

  /** The groups whose next sample may differ from their last. */
  private final Set<GroupProgress> unsettled = new LinkedHashSet<>();

  private final Map<Long, Set<GroupProgress>> byTopic = new HashMap<>();
  private final VersionedSamples<String, GroupSample> samples = new VersionedSamples<>();

  CoordinatedGroups(int raftGroup, long term) {
    this.raftGroup = raftGroup;
    this.term = term;
  }

  int raftGroup() {
    return raftGroup;
  }

  long weightWithoutMembers() {
    return weightWithoutMembers;
  }

  long term() {
    return term;
  }

  /**
   * Reads every group once, those with members first, and afterwards only the groups that change.
   * The next round continues where time ran out.
   */
  void read(KeyedState keyed, int round, long nanosMax) {
    long startNanos = System.nanoTime();
    boolean polled = false;
    do {
      if (unread.isEmpty()) {
        if (!polled) {
          pollChanges(keyed);
          polled = true;
        }
        unread.addAll(cursor.next(keyed, PAGE_GROUPS));
      }
      String name = unread.poll();
      if (name == null) {
        break;
      }
      GroupProgress group = groups.computeIfAbsent(name, GroupProgress::new);
      unindex(group);
      if (group.read(keyed, round)) {
        index(group);
      } else {
        forget(group);
      }
      complete |= unread.isEmpty() && !cursor.isRunning();
    } while (System.nanoTime() - startNanos <= nanosMax);
    complete |= evicted || (unread.isEmpty() && !cursor.isRunning());
  }

  private void pollChanges(KeyedState keyed) {
    Set<String> changed = keyed.changedGroups().drain();
    // The pass would not find the groups that were deleted.
    unread.addAll(changed == null ? groups.keySet() : changed);
    passDue |= changed == null;
    if (passDue && !cursor.isRunning()) {
      passDue = false;
      unread.addAll(StoredGroup.withMembers(keyed));
      cursor.start();
    }
  }

  Stream<GroupProgress> all() {
    return groups.values().stream();
  }

  Stream<GroupProgress> withoutMembers() {
    return groups.values().stream().filter(group -> !group.hasMembers());
  }

  /** Stops measuring these groups until they change, or until {@link #readmit}. */
  void evict(Set<GroupProgress> excess) {
    for (GroupProgress group : excess) {
      if (group.equals(groups.get(group.name()))) {
        unindex(group);
        forget(group);
        evicted = true;
      }
    }
  }

  /** Looks for the evicted groups again. */
  void readmit() {
    passDue |= evicted;
    evicted = false;
  }

  /** Has the groups that read a topic measured again. */
  void topicChanged(long topicId) {
    unsettled.addAll(byTopic.getOrDefault(topicId, Set.of()));
  }

  void allTopicsChanged() {
    unsettled.addAll(groups.values());
  }

  /** Returns, for each group and topic, the positions that need a lookup. */
  List<List<PartitionLag>> measure(ClusterView view, PartitionTable table, int round) {
    for (GroupProgress group : unsettled) {
      group.topicIds().stream()
          .filter(id -> TopicResolver.isDeleted(view, id))
          .forEach(id -> unindex(group, id));
    }
    return unsettled.stream()
        .flatMap(group -> group.topics(view).stream())
        .map(topic -> topic.measure(table, round))
        .filter(list -> !list.isEmpty())
        .toList();
  }

  /** Updates the samples. Returns false until every group has been read once, or no more fit. */
  boolean sample(ClusterView view, int round) {
    unsettled.forEach(group -> samples.set(group.name(), group.sample(round)));
    unsettled.removeIf(
        group -> group.topics(view).stream().allMatch(topic -> topic.isSettled(round)));
    return complete;
  }

  Collection<GroupSample> samples() {
    return samples.all().values();
  }

  GroupsSample report(SampleNodeRequest known) {
    var report = GroupsSample.newBuilder().setRaftGroup(raftGroup).setTerm(term);
    long version = known.getGroupVersionsOrDefault(raftGroup, 0);
    if (version == samples.version()) {
      return report.setVersion(version).setUnchanged(true).build();
    }
    var changes = samples.since(version);
    return report
        .setVersion(changes.version())
        .setBaseVersion(changes.baseVersion())
        .addAllGroups(changes.samples().values())
        .addAllRemovedGroups(changes.removed())
        .build();
  }

  private void index(GroupProgress group) {
    weightWithoutMembers += group.hasMembers() ? 0 : group.weight();
    group
        .topicIds()
        .forEach(id -> byTopic.computeIfAbsent(id, _ -> HashSet.newHashSet(1)).add(group));
    unsettled.add(group);
  }

  private void unindex(GroupProgress group) {
    weightWithoutMembers -= group.hasMembers() ? 0 : group.weight();
    group.topicIds().forEach(id -> unindex(group, id));
  }

  private void unindex(GroupProgress group, long topicId) {
    byTopic.computeIfPresent(
        topicId, (_, readers) -> readers.remove(group) && readers.isEmpty() ? null : readers);
  }

  private void forget(GroupProgress group) {
    groups.remove(group.name());
    unsettled.remove(group);
    samples.set(group.name(), null);
  }
}
