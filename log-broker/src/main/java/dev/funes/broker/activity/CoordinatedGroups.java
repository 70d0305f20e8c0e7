package dev.funes.broker.activity;

import dev.funes.cluster.ClusterView;
import dev.funes.proto.v1.GroupSample;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.state.KeyedState;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups of one Raft group, during one term of this node's leadership. Only the
 * sampling thread calls it.
 */
final class CoordinatedGroups {
  private final int raftGroup;
  private final long term;
  private final Map<String, GroupProgress> groups = new HashMap<>();
  private final Queue<String> unread = new ArrayDeque<>();
  private long listedIndex = Long.MIN_VALUE;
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

  /** Reads groups if the state has changed. The next round continues where time ran out. */
  void read(KeyedState keyed, int round, long nanosMax) {
    long index = keyed.appliedIndex();
    if (unread.isEmpty() && index != listedIndex) {
      unread.addAll(keyed.groups());
      listedIndex = index;
      groups.keySet().retainAll(new HashSet<>(unread));
      settled = false;
    }
    long startNanos = System.nanoTime();
    while (!unread.isEmpty()) {
      groups.computeIfAbsent(unread.remove(), GroupProgress::new).read(keyed, round);
      settled = false;
      if (System.nanoTime() - startNanos > nanosMax) {
        break;
      }
    }
    complete |= unread.isEmpty();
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

  /** Returns null until every group has been read once. */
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
