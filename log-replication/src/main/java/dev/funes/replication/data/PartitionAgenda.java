package dev.funes.replication.data;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.ChangeJournal;
import dev.funes.concurrent.DueTimes;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.time.ClusterTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The led partitions that one periodic task must visit. A partition is due in every round until the
 * task lets it rest. A change of its log, its topic or its leader ends the rest. Not thread-safe.
 */
public final class PartitionAgenda {
  private static final long[] REST_MILLIS = {3_600_000, 300_000, 30_000, 3_000};

  private final Map<DataGroup, Led> led = new HashMap<>();
  private @Nullable ClusterView knownView;
  private long lastMillis;

  private static final class Led {
    final ChangeJournal.Cursor cursor = new ChangeJournal.Cursor();
    final DueTimes<PartitionId> times = new DueTimes<>();
    final Map<PartitionId, Long> amounts = new HashMap<>();
    long total;

    void wake(PartitionId id) {
      times.put(id, Long.MIN_VALUE);
    }

    void count(PartitionId id, long amount) {
      Long before = amount == 0 ? amounts.remove(id) : amounts.put(id, amount);
      total += amount - (before == null ? 0 : before);
    }
  }

  /** A partition that is due. */
  public static final class Visit {
    private final DataGroup group;
    private final LocalPartitions.Partition partition;
    private final Led led;
    private final long nowMillis;

    private Visit(DataGroup group, LocalPartitions.Partition partition, Led led, long nowMillis) {
      this.group = group;
      this.partition = partition;
      this.led = led;
      this.nowMillis = nowMillis;
    }

    public DataGroup group() {
      return group;
    }

    public LocalPartitions.Partition partition() {
      return partition;
    }

    /** Sets the partition's share of {@link PartitionAgenda#total}. */
    public void count(long amount) {
      led.count(partition.id(), amount);
    }

    /** Skips the partition until it changes. */
    public void rest() {
      led.times.remove(partition.id());
    }

    /**
     * Skips the partition until it changes, or until time alone may give it work.
     *
     * @param isIdleAt tests a future time. If it holds, it must hold for all earlier times
     */
    public void restWhile(LongPredicate isIdleAt) {
      for (long millis : REST_MILLIS) {
        if (isIdleAt.test(nowMillis + millis)) {
          led.times.put(partition.id(), nowMillis + millis);
          return;
        }
      }
    }
  }

  /** Returns the due partitions of those Raft groups that this node leads. */
  public List<Visit> due(Collection<DataGroup> groups, ClusterView view, long nowMillis) {
    List<DataGroup> leading = groups.stream().filter(DataGroup::leads).toList();
    led.keySet().retainAll(leading);
    if (nowMillis < lastMillis - ClusterTime.AHEAD_MILLIS_MAX) {
      wakeAll(); // Each rest would otherwise grow by the step back.
    }
    lastMillis = nowMillis;
    if (knownView != null && !led.isEmpty()) {
      view.changesSince(knownView).forEach(change -> wake(change.topic()));
    }
    knownView = view;
    List<Visit> visits = new ArrayList<>();
    leading.forEach(group -> addDue(visits, group, nowMillis));
    return visits;
  }

  /** Ends the rest of a topic's partitions. */
  public void wake(Topic topic) {
    led.forEach((group, each) ->
        topic
            .partitions()
            .filter(id -> group.groupState().partitions().partition(id) != null)
            .forEach(each::wake));
  }

  /** Ends the rest of all partitions. */
  public void wakeAll() {
    led.clear();
  }

  /** The sum of what the last visit of each partition has counted. */
  public long total() {
    return led.values().stream().mapToLong(each -> each.total).sum();
  }

  private void addDue(List<Visit> visits, DataGroup group, long nowMillis) {
    Led state = led.computeIfAbsent(group, _ -> new Led());
    LocalPartitions partitions = group.groupState().partitions();
    List<PartitionId> changed = state.cursor.poll(partitions.changes());
    if (changed == null) {
      state.amounts.keySet().forEach(state::wake);
      partitions.all().forEach(each -> state.wake(each.id()));
    } else {
      changed.forEach(state::wake);
    }
    for (PartitionId id : state.times.due(nowMillis)) {
      LocalPartitions.Partition partition = partitions.partition(id);
      if (partition == null) {
        state.times.remove(id);
        state.count(id, 0);
      } else {
        visits.add(new Visit(group, partition, state, nowMillis));
      }
    }
  }
}
