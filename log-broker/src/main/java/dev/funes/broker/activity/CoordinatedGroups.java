package dev.funes.broker.activity;

import dev.funes.cluster.ClusterView;
import dev.funes.group.StoredGroup;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.state.GroupCursor;
import dev.funes.state.KeyedState;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups of one Raft group, during one term of this node's leadership. Only the
 * sampling thread calls it.
 */
final class CoordinatedGroups {
  private static final int PAGE_GROUPS = 200;

  private final int raftGroup;
  private final long term;
  private final Map<String, GroupProgress> groups = new HashMap<>();
  private final Queue<String> unread = new ArrayDeque<>();
  private final GroupCursor cursor = new GroupCursor();
  private boolean passDue = true;
  private boolean evicted;
  private boolean complete;

  // The inputs of the last measurement, which is not repeated while they stay the same.
  private @Nullable PartitionTable table;
  private long viewVersion;
  private boolean settled;
  private @Nullable GroupsSample sample;

  CoordinatedGroups(int raftGroup, long term) {
    this.raftGroup = raftGroup;
    this.term = term;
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
      if (!groups.computeIfAbsent(name, GroupProgress::new).read(keyed, round)) {
        groups.remove(name);
      }
      settled = false;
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
    if (groups.values().removeIf(excess::contains)) {
      evicted = true;
      settled = false;
    }
  }

  /** Looks for the evicted groups again. */
  void readmit() {
    passDue |= evicted;
    evicted = false;
  }

  /** Returns, for each group and topic, the positions that need a lookup. */
  List<List<PartitionLag>> measure(ClusterView view, PartitionTable current, int round) {
    settled &= view.version() == viewVersion && current.equals(table);
    viewVersion = view.version();
    table = current;
    return settled
        ? List.of()
        : topics(view)
            .map(topic -> topic.measure(current, round))
            .filter(list -> !list.isEmpty())
            .toList();
  }

  /** Returns null until every group has been read once, or no more fit. */
  @Nullable GroupsSample sample(ClusterView view, int round) {
    if (complete && !settled) {
      List<GroupSample> current = groups.values().stream().map(each -> each.sample(round)).toList();
      if (sample == null || !sample.getGroupsList().equals(current)) {
        sample =
            GroupsSample.newBuilder()
                .setRaftGroup(raftGroup)
                .setTerm(term)
                .setVersion(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
                .addAllGroups(current)
                .build();
      }
      settled = topics(view).allMatch(topic -> topic.isSettled(round));
    }
    return sample;
  }

  private Stream<TopicProgress> topics(ClusterView view) {
    return groups.values().stream().flatMap(group -> group.topics(view).stream());
  }
}
