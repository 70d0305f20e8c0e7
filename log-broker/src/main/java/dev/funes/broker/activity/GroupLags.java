package dev.funes.broker.activity;

import dev.funes.broker.Capacity;
import dev.funes.broker.PeerClient;
import dev.funes.broker.routing.Routing;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.GroupsSample;
import dev.funes.replication.data.DataGroup;
import dev.funes.replication.node.Replica;
import dev.funes.state.StateClosedException;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Measures the lag of the consumer groups that this node coordinates. Only the sampling thread
 * calls it.
 */
final class GroupLags {
  private static final long READ_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

  private final Replica replica;
  private final UnreadTimestamps timestamps;
  private final Map<RaftGroupId, CoordinatedGroups> led = new HashMap<>();
  private final LagBudget budget = new LagBudget(LagBudget.WEIGHT_MAX);
  private int round;
  private volatile int mostMembers;
  private volatile int mostBookmarks;

  GroupLags(Routing routing, PeerClient peers, MeterRegistry registry) {
    Capacity.LAG_OFFSETS.register(registry, LagBudget.WEIGHT_MAX, budget::used);
    this.replica = routing.replica();
    var limits = replica.consumerGroups().limits();
    Capacity.GROUP_MEMBERS.register(registry, limits.membersMax(), () -> mostMembers);
    Capacity.BOOKMARKS.register(registry, limits.bookmarksMax(), () -> mostBookmarks);
    this.timestamps =
        new UnreadTimestamps(queries -> routing.offsets().list(queries, false, peers));
  }

  /** Returns a sample for each Raft group that this node leads and has read completely. */
  List<GroupsSample> sample(ClusterView view, PartitionTable table) {
    round++;
    List<DataGroup> leading = replica.dataGroups().stream().filter(DataGroup::leads).toList();
    led.keySet().retainAll(leading.stream().map(DataGroup::id).toList());
    leading.forEach(group -> read(group, READ_NANOS_MAX / leading.size()));
    mostMembers = most(GroupProgress::memberCount);
    mostBookmarks = most(GroupProgress::bookmarkCount);
    budget.enforce(led.values(), round);
    timestamps.lookUp(
        view,
        led.values().stream()
            .flatMap(groups -> groups.measure(view, table, round).stream())
            .toList());
    List<GroupsSample> samples = new ArrayList<>();
    for (CoordinatedGroups groups : led.values()) {
      GroupsSample sample = groups.sample(view, round);
      if (sample != null) {
        samples.add(sample);
      }
    }
    return samples;
  }

  private int most(ToIntFunction<GroupProgress> count) {
    return led.values().stream().flatMap(CoordinatedGroups::all).mapToInt(count).max().orElse(0);
  }

  private void read(DataGroup group, long nanosMax) {
    long term = group.status().term();
    CoordinatedGroups groups = led.get(group.id());
    if (groups == null || groups.term() != term) {
      groups = new CoordinatedGroups(group.id().value(), term);
      led.put(group.id(), groups);
    }
    try {
      groups.read(group.state(), round, nanosMax);
    } catch (StateClosedException e) {
      led.remove(group.id()); // The replica has left this node.
    }
  }
}
