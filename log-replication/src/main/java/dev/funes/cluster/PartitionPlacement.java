package dev.funes.cluster;

import dev.funes.collect.HashedTree;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maps partitions and names to data Raft groups, and lists the moves of partitions. Immutable.
 *
 * <p>A topic has a stored Raft group for each partition. Names, and the partitions of a topic that
 * was stored without Raft groups, are hashed over the cluster's initial Raft groups.
 */
public final class PartitionPlacement {
  private final int hashedCount;
  private final HashedTree<Long, int[]> stored;
  private final int highest;
  private final PartitionMoves moves;

  private PartitionPlacement(
      int hashedCount, HashedTree<Long, int[]> stored, int highest, PartitionMoves moves) {
    this.moves = moves;
    this.hashedCount = hashedCount;
    this.stored = stored;
    this.highest = highest;
  }

  /** Hashes everything over the Raft groups 1 to {@code hashedCount}. */
  public static PartitionPlacement hashed(int hashedCount) {
    return of(hashedCount, Map.of());
  }

  /**
   * A placement that was stored.
   *
   * @param stored by topic id, the Raft group of each partition
   */
  public static PartitionPlacement of(int hashedCount, Map<Long, int[]> stored) {
    if (hashedCount < 1) {
      throw new IllegalArgumentException("data raft groups must be 1 or more, was " + hashedCount);
    }
    Map<Long, int[]> copy = new HashMap<>();
    stored.forEach((topicId, raftGroups) -> copy.put(topicId, raftGroups.clone()));
    int highest = hashedCount;
    for (int[] raftGroups : copy.values()) {
      highest = Math.max(highest, highestOf(raftGroups));
    }
    return new PartitionPlacement(
        hashedCount, HashedTree.copyOf(copy), highest, PartitionMoves.NONE);
  }

  /** The number of data Raft groups with which the cluster was founded. */
  public int hashedCount() {
    return hashedCount;
  }

  /** The ids of the topics whose Raft groups are stored, in ascending order. */
  public List<Long> storedTopicIds() {
    return stored.keySet().stream().sorted().toList();
  }

  /** The Raft group of each partition; empty if the topic is hashed. */
  public int[] storedRaftGroups(long topicId) {
    int[] raftGroups = stored.get(topicId);
    return raftGroups == null ? new int[0] : raftGroups.clone();
  }

  /** No partition is in a Raft group with a higher number. */
  int highestRaftGroup() {
    return highest;
  }

  int raftGroupOf(long topicId, int partition) {
    int[] raftGroups = stored.get(topicId);
    return raftGroups != null && partition < raftGroups.length
        ? raftGroups[partition]
        : 1 + Math.floorMod(topicId - 1 + partition, hashedCount);
  }

  int raftGroupOf(String name) {
    // String.hashCode is specified, so this is the same on every JVM; the mix spreads similar
    // names.
    int hash = name.hashCode() * 0x9e3779b9;
    return 1 + Math.floorMod(hash ^ (hash >>> 16), hashedCount);
  }

  /** The caller must not change the array afterwards. */
  PartitionPlacement with(long topicId, int[] raftGroups) {
    return new PartitionPlacement(
        hashedCount,
        stored.with(topicId, raftGroups),
        Math.max(highest, highestOf(raftGroups)),
        moves);
  }

  public PartitionMoves moves() {
    return moves;
  }

  public PartitionPlacement withMoves(PartitionMoves changed) {
    return new PartitionPlacement(hashedCount, stored, highest, changed);
  }

  /** Puts a partition of the topic into the target of its move. */
  public PartitionPlacement switched(Topic topic, PartitionMove move) {
    int[] raftGroups = new int[topic.partitionCount()];
    Arrays.setAll(raftGroups, partition -> raftGroupOf(topic.topicId(), partition));
    raftGroups[move.partition().partition()] = move.to().value();
    return with(topic.topicId(), raftGroups)
        .withMoves(
            moves
                .with(move.with(PartitionMove.Phase.SWITCHED, move.attempt()))
                .withNextEpoch(topic.topicId()));
  }

  PartitionPlacement without(long topicId) {
    return new PartitionPlacement(
        hashedCount, stored.without(topicId), highest, moves.withoutTopic(topicId));
  }

  /** The topics whose stored Raft groups may differ. */
  List<Long> changedTopicIds(PartitionPlacement other) {
    return stored.changedKeys(other.stored);
  }

  private static int highestOf(int[] raftGroups) {
    int highest = 0;
    for (int raftGroup : raftGroups) {
      if (raftGroup < 1) {
        throw new IllegalArgumentException("a partition cannot be in raft group " + raftGroup);
      }
      highest = Math.max(highest, raftGroup);
    }
    return highest;
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof PartitionPlacement that
            && hashedCount == that.hashedCount
            && moves.equals(that.moves)
            && stored.size() == that.stored.size()
            && changedTopicIds(that).stream()
                .allMatch(id -> Arrays.equals(stored.get(id), that.stored.get(id))));
  }

  @Override
  public int hashCode() {
    return 31 * hashedCount + stored.keySet().hashCode();
  }

  @Override
  public String toString() {
    return "hashed over " + hashedCount + " raft groups, except " + stored.size() + " topics";
  }
}
