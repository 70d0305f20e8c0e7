package dev.funes.broker.move;

import dev.funes.broker.PartitionLoads.Load;
import dev.funes.cluster.PartitionMoves;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.metadata.MoveMetadataCommand.Destination;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves that balance partitions over Raft groups, as a pure function.
 *
 * <p>It first spreads each topic evenly. It then moves single partitions, or swaps two of one
 * topic, while that lowers the sum of the squares of the Raft groups' {@link Weight}s and keeps the
 * topics spread. A plan needs twice the imbalance to begin as to continue, so the next plan is
 * empty even if the figures have changed a little.
 */
final class MovePlanner {
  /** A fair share counts as at least this much, so that an almost empty cluster is balanced. */
  static final long SHARE_BYTES_MIN = 16 << 20;

  static final long SHARE_BYTES_PER_SECOND_MIN = 32 << 10;

  /** The difference between two Raft groups that is left alone, in fair shares. */
  private static final double TOLERANCE = 0.1;

  /** A step must still be worthwhile if the figures of its partitions are off by this fraction. */
  private static final double NOISE = 0.08;

  private static final double MARGIN_TO_BEGIN = 2;

  /** Each move pauses writes, which is weighed like copying this much. */
  private static final long MOVE_COST_BYTES = 16 << 20;

  private static final class Item {
    final PlannedPartition partition;
    final Weight weight;
    Group group;

    Item(PlannedPartition partition, Weight weight, Group group) {
      this.partition = partition;
      this.weight = weight;
      this.group = group;
    }

    boolean hasMoved() {
      return !group.id.equals(partition.raftGroup());
    }

    boolean cameFrom(Group other) {
      return other.id.equals(partition.raftGroup());
    }

    /** Another target for a partition that moves anyway is cheap, and its return saves a move. */
    double cost(Group target) {
      if (cameFrom(target)) {
        return 1;
      }
      return hasMoved() ? MOVE_COST_BYTES : MOVE_COST_BYTES + partition.load().sizeBytes();
    }
  }

  private static final class Group {
    final RaftGroupId id;
    // The partitions that may move, by topic id.
    final Map<Long, List<Item>> topics = new LinkedHashMap<>();
    Weight load = Weight.ZERO;

    Group(int id) {
      this.id = new RaftGroupId(id);
    }

    List<Item> of(long topicId) {
      return topics.getOrDefault(topicId, List.of());
    }

    void add(Item item) {
      topics.computeIfAbsent(item.partition.id().topicId(), _ -> new ArrayList<>()).add(item);
      load = load.plus(item.weight);
      item.group = this;
    }

    void remove(Item item) {
      long topicId = item.partition.id().topicId();
      of(topicId).reversed().remove(item);
      topics.remove(topicId, List.of());
      load = load.minus(item.weight);
    }
  }

  /** Moves one partition to the target, and possibly another one back. */
  private record Step(Item item, @Nullable Item partner, double gainPerCost) {}

  private static final Comparator<Group> LIGHTEST_FIRST =
      Comparator.comparingDouble(group -> group.load.dot(group.load));

  private static final Comparator<Item> SMALLEST_FIRST =
      Comparator.<Item>comparingLong(item -> item.partition.load().sizeBytes())
          .thenComparing(item -> item.partition.id());

  private final List<Group> groups = new ArrayList<>();
  private final List<Item> items = new ArrayList<>();
  private double margin = MARGIN_TO_BEGIN;

  private MovePlanner(List<PlannedPartition> partitions, int raftGroupCount) {
    for (int id = 1; id <= raftGroupCount; id++) {
      groups.add(new Group(id));
    }
    double sizes = partitions.stream().mapToDouble(each -> each.load().sizeBytes()).sum();
    double traffic = partitions.stream().mapToDouble(each -> each.load().bytesPerSecond()).sum();
    double count = partitions.stream().filter(each -> !each.incidental()).count();
    for (PlannedPartition partition : partitions) {
      Load load = partition.load();
      Weight weight =
          new Weight(
              load.sizeBytes() / Math.max(SHARE_BYTES_MIN, sizes / raftGroupCount),
              load.bytesPerSecond()
                  / Math.max(SHARE_BYTES_PER_SECOND_MIN, traffic / raftGroupCount),
              partition.incidental() ? 0 : 1 / Math.max(1, count / raftGroupCount));
      Group group = groups.get(partition.raftGroup().value() - 1);
      if (partition.incidental()
          && load.sizeBytes() < SHARE_BYTES_MIN
          && load.bytesPerSecond() < SHARE_BYTES_PER_SECOND_MIN) {
        group.load = group.load.plus(weight);
      } else {
        items.add(new Item(partition, weight, group));
        group.add(items.getLast());
      }
    }
  }

  /**
   * Returns at most {@link PartitionMoves#MOVES_MAX} moves, the smallest partition first.
   *
   * @param partitions all in the Raft groups 1 to {@code raftGroupCount}
   */
  static List<Destination> plan(List<PlannedPartition> partitions, int raftGroupCount) {
    MovePlanner planner = new MovePlanner(partitions, raftGroupCount);
    planner.spreadTopics();
    planner.levelLoads();
    return planner.items.stream()
        .filter(Item::hasMoved)
        .sorted(SMALLEST_FIRST)
        .limit(PartitionMoves.MOVES_MAX)
        .map(item -> new Destination(item.partition.id(), item.group.id))
        .toList();
  }

  private void spreadTopics() {
    Map<Long, Integer> counts = new TreeMap<>();
    items.stream()
        .filter(item -> !item.partition.incidental())
        .forEach(item -> counts.merge(item.partition.id().topicId(), 1, Integer::sum));
    counts.forEach((topicId, count) -> {
      if (count > 1) {
        spread(topicId);
      }
    });
  }

  /** Moves the smallest partitions. A Raft group that receives one never gives one away. */
  private void spread(long topicId) {
    groups.forEach(group ->
        group.topics.getOrDefault(topicId, new ArrayList<>()).sort(SMALLEST_FIRST.reversed()));
    Comparator<Group> order =
        Comparator.<Group>comparingInt(group -> group.of(topicId).size())
            .thenComparing(LIGHTEST_FIRST);
    while (true) {
      Group source = groups.stream().max(order).orElseThrow();
      Group target = groups.stream().min(order).orElseThrow();
      if (source.of(topicId).size() - target.of(topicId).size() < 2) {
        return;
      }
      move(source.of(topicId).getLast(), target);
    }
  }

  /** Ends because every step lowers the sum of squares. */
  private void levelLoads() {
    boolean changed = true;
    while (changed) {
      changed = false;
      List<Group> sources = new ArrayList<>(groups);
      while (!sources.isEmpty()) {
        Group source = sources.stream().max(LIGHTEST_FIRST).orElseThrow();
        if (relieve(source)) {
          changed = true;
        } else {
          sources.remove(source);
        }
      }
    }
  }

  private boolean relieve(Group source) {
    if (source.topics.isEmpty()) {
      return false;
    }
    for (Group target : groups.stream().sorted(LIGHTEST_FIRST).toList()) {
      Step step = bestStep(source, target);
      if (step != null) {
        move(step.item, target);
        if (step.partner != null) {
          move(step.partner, source);
        }
        return true;
      }
    }
    return false;
  }

  private @Nullable Step bestStep(Group source, Group target) {
    Weight gap = source.load.minus(target.load);
    if (gap.length() <= margin * TOLERANCE) {
      return null;
    }
    Step best = null;
    for (Map.Entry<Long, List<Item>> topic : source.topics.entrySet()) {
      List<Item> there = target.of(topic.getKey());
      boolean mayLeave =
          topic.getValue().size() > there.size()
              || topic.getValue().getFirst().partition.incidental();
      List<Item> partners = partners(there, source, gap);
      for (Item item : topic.getValue()) {
        if (mayLeave) {
          best = better(best, item, null, target, gap);
        }
        for (Item partner : partners) {
          best = better(best, item, partner, target, gap);
        }
      }
    }
    return best;
  }

  /** The lightest partition, and the lightest one that would return to the source. */
  private static List<Item> partners(List<Item> there, Group source, Weight gap) {
    if (there.isEmpty()) {
      return List.of();
    }
    Comparator<Item> order =
        Comparator.<Item>comparingDouble(item -> item.weight.dot(gap))
            .thenComparing(item -> item.partition.id());
    return Stream.of(
            there.stream().min(order),
            there.stream().filter(item -> item.cameFrom(source)).min(order))
        .flatMap(Optional::stream)
        .toList();
  }

  private @Nullable Step better(
      @Nullable Step best, Item item, @Nullable Item partner, Group target, Weight gap) {
    Weight back = partner == null ? Weight.ZERO : partner.weight;
    Weight net = item.weight.minus(back);
    // Half of what the sum of squares loses.
    double gain = net.dot(gap) - net.dot(net);
    double needed = TOLERANCE * net.length() + NOISE * item.weight.plus(back).dot(gap.measured());
    if (gain <= margin * needed) {
      return best;
    }
    double gainPerCost =
        gain / (item.cost(target) + (partner == null ? 0 : partner.cost(item.group)));
    return best == null || gainPerCost > best.gainPerCost
        ? new Step(item, partner, gainPerCost)
        : best;
  }

  private void move(Item item, Group target) {
    item.group.remove(item);
    target.add(item);
    margin = 1;
  }
}
