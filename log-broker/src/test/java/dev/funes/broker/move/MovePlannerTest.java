package dev.funes.broker.move;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.PartitionLoads.Load;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMoves;
import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.metadata.MoveMetadataCommand.Destination;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class MovePlannerTest {
  private static final long MB = 1 << 20;
  private static final long GB = 1 << 30;

  private final List<PlannedPartition> partitions = new ArrayList<>();
  private long lastTopicId;

  @Test
  void twelvePartitionsSpreadFromThreeRaftGroupsToSixWithSixMoves() {
    for (Load load : List.of(Load.NONE, new Load(GB, 0), new Load(GB, MB))) {
      partitions.clear();
      addTopic(12, 3, _ -> load);

      assertThat(balance(6)).hasSize(6);
      assertThat(sums(6, _ -> 1)).containsOnly(2);
    }
  }

  @Test
  void theSmallestPartitionsMoveIfThatBalancesAsWell() {
    addTopic(12, 3, i -> new Load(GB + i * MB, 0));

    assertThat(balance(6)).allMatch(move -> move.partition().partition() < 6).hasSize(6);
  }

  @Test
  void hotPartitionsOfOneTopicAreSeparatedByASwap() {
    for (int count : List.of(6, 12)) {
      partitions.clear();
      addTopic(count, 3, i -> new Load(GB, i == 0 || i == 3 ? 4 * MB : MB));

      assertThat(balance(3)).hasSize(2);
      assertThat(partitions.get(0).raftGroup()).isNotEqualTo(partitions.get(3).raftGroup());
      assertThat(sums(3, _ -> 1)).containsOnly(count / 3.0);
    }
  }

  @Test
  void ofTwoHotTopicsInOneRaftGroupTheSmallerOneMoves() {
    add(1, new Load(2 * MB, MB), false);
    add(1, new Load(MB, MB), false);
    add(2, Load.NONE, false);

    assertThat(balance(2))
        .extracting(Destination::partition)
        .containsExactly(new PartitionId(2, 0));
  }

  @Test
  void largeTopicsAreSeparatedAndIdleOnesAreSpreadByNumber() {
    for (int i = 0; i < 30; i++) {
      add(i % 3 + 1, i % 3 == 0 && i < 18 ? new Load(10 * GB, 0) : Load.NONE, false);
    }

    balance(6);

    assertThat(sums(6, each -> each.load().sizeBytes())).containsOnly(10.0 * GB);
    assertThat(sums(6, _ -> 1)).containsOnly(5);
  }

  @Test
  void aBalancedOrAlmostIdleClusterIsLeftAlone() {
    assertThat(balance(3)).isEmpty();
    add(1, new Load(100 * GB, 50 * MB), false);
    assertThat(balance(3)).isEmpty();
    partitions.clear();
    addTopic(6, 3, i -> i % 3 == 0 ? new Load(100_000, 200) : Load.NONE);
    assertThat(balance(3)).isEmpty();
  }

  @Test
  void incidentalPartitionsMoveOnlyIfTheyCarryLoad() {
    for (int i = 0; i < 500; i++) {
      add(1, new Load(MB, 1_000), true);
    }
    assertThat(balance(3)).isEmpty();

    add(1, new Load(0, MB), true);
    assertThat(balance(3))
        .extracting(Destination::partition)
        .containsExactly(new PartitionId(501, 0));
  }

  @Test
  void everyPlanSpreadsEachTopicAndIsFollowedByNoneDespiteNoise() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      partitions.clear();
      int before = 1 + random.nextInt(6);
      int after = before + random.nextInt(6);
      for (int topics = 1 + random.nextInt(12); topics > 0; topics--) {
        addTopic(1 + random.nextInt(16), before, _ -> skewed(random));
      }
      if (balance(after).isEmpty()) {
        continue;
      }

      assertTopicsAreSpread(after);
      partitions.replaceAll(each ->
          new PlannedPartition(
              each.id(),
              each.raftGroup(),
              new Load(
                  (long) (each.load().sizeBytes() * random.nextDouble(0.99, 1.01)),
                  each.load().bytesPerSecond() * random.nextDouble(0.95, 1.05)),
              false));
      assertThat(balance(after)).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void twentyThousandPartitionsAreBalancedWithoutNeedlessMoves() {
    Random random = new Random(1);
    addTopic(6_000, 9, _ -> skewed(random));
    for (int i = 0; i < 14_000; i++) {
      add(i % 9 + 1, skewed(random), false);
    }

    // A quarter of them must move.
    int moves = balance(12).size();
    assertThat(moves).isLessThan(6_000);

    assertTopicsAreSpread(12);
    for (double[] sums :
        List.of(
            sums(12, each -> each.load().sizeBytes()),
            sums(12, each -> each.load().bytesPerSecond()),
            sums(12, _ -> 1))) {
      var range = DoubleStream.of(sums).summaryStatistics();
      assertThat(range.getMax()).isLessThan(1.15 * range.getAverage());
    }
  }

  @Test
  void aPlanHasNoMoreMovesThanMayBeUnfinished() {
    addTopic(13_000, 1, _ -> Load.NONE);

    assertThat(balance(10)).hasSize(PartitionMoves.MOVES_MAX);
    assertThat(balance(10)).hasSize(1_700);
  }

  private static Load skewed(Random random) {
    return new Load(
        (long) (Math.pow(random.nextDouble(), 4) * 10 * GB), Math.pow(random.nextDouble(), 6) * MB);
  }

  private void addTopic(int count, int raftGroups, IntFunction<Load> loads) {
    lastTopicId++;
    for (int i = 0; i < count; i++) {
      partitions.add(
          new PlannedPartition(
              new PartitionId(lastTopicId, i),
              new RaftGroupId(i % raftGroups + 1),
              loads.apply(i),
              false));
    }
  }

  private void add(int raftGroup, Load load, boolean incidental) {
    partitions.add(
        new PlannedPartition(
            new PartitionId(++lastTopicId, 0), new RaftGroupId(raftGroup), load, incidental));
  }

  /** Plans moves and carries them out. */
  private List<Destination> balance(int raftGroups) {
    List<Destination> plan = MovePlanner.plan(partitions, raftGroups);
    Map<PartitionId, RaftGroupId> targets =
        plan.stream().collect(toMap(Destination::partition, Destination::to));
    partitions.replaceAll(each ->
        new PlannedPartition(
            each.id(),
            targets.getOrDefault(each.id(), each.raftGroup()),
            each.load(),
            each.incidental()));
    return plan;
  }

  private double[] sums(int raftGroups, ToDoubleFunction<PlannedPartition> figure) {
    return sums(partitions, raftGroups, figure);
  }

  private static double[] sums(
      List<PlannedPartition> of, int raftGroups, ToDoubleFunction<PlannedPartition> figure) {
    double[] sums = new double[raftGroups];
    of.forEach(each -> sums[each.raftGroup().value() - 1] += figure.applyAsDouble(each));
    return sums;
  }

  private void assertTopicsAreSpread(int raftGroups) {
    for (var topic :
        partitions.stream().collect(groupingBy(each -> each.id().topicId())).values()) {
      var counts = DoubleStream.of(sums(topic, raftGroups, _ -> 1)).summaryStatistics();
      assertThat(counts.getMax() - counts.getMin()).isLessThanOrEqualTo(1);
    }
  }
}
