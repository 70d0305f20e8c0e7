package dev.funes.cluster;

import dev.funes.collect.HashedTree;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished moves of partitions, and how often the partitions of each topic have moved.
 *
 * @param all in the order in which they run; at most one for each partition
 * @param epochs by topic id, the number of moves that have switched. Other topics have epoch 0
 */
public record PartitionMoves(List<PartitionMove> all, Map<Long, Long> epochs) {
  public static final PartitionMoves NONE = new PartitionMoves(List.of(), Map.of());

  public static final int MOVES_MAX = 10_000;

  public PartitionMoves {
    all = List.copyOf(all);
    epochs = HashedTree.copyOf(epochs);
  }

  /** The one move of the cluster that may copy now, or null. */
  public @Nullable PartitionMove running() {
    return all.stream().filter(move -> !move.isDecided()).findFirst().orElse(null);
  }

  /** The moves that have begun, and were then put behind others. */
  public List<PartitionMove> deferred() {
    return waiting().filter(move -> move.phase() == PartitionMove.Phase.COPYING).toList();
  }

  /** True if any move waits for the running one. */
  public boolean hasWaiting() {
    return waiting().findAny().isPresent();
  }

  private Stream<PartitionMove> waiting() {
    return all.stream().filter(move -> !move.isDecided()).skip(1);
  }

  public boolean isRunning(PartitionId partition) {
    PartitionMove move = running();
    return move != null && move.partition().equals(partition);
  }

  public @Nullable PartitionMove of(PartitionId partition) {
    return all.stream().filter(move -> move.partition().equals(partition)).findAny().orElse(null);
  }

  /** Two placements with the same epoch agree on the Raft groups of the topic's partitions. */
  public long epoch(long topicId) {
    return epochs.isEmpty() ? 0 : epochs.getOrDefault(topicId, 0L);
  }

  public PartitionMoves withAll(List<PartitionMove> moves) {
    return new PartitionMoves(moves, epochs);
  }

  /** Replaces the move of the same partition. */
  public PartitionMoves with(PartitionMove changed) {
    return withAll(
        all.stream()
            .map(move -> move.partition().equals(changed.partition()) ? changed : move)
            .toList());
  }

  PartitionMoves withNextEpoch(long topicId) {
    return new PartitionMoves(all, HashedTree.copyOf(epochs).with(topicId, epoch(topicId) + 1));
  }

  PartitionMoves withoutTopic(long topicId) {

    return new PartitionMoves(
        all.stream().filter(move -> move.partition().topicId() != topicId).toList(),
        HashedTree.copyOf(epochs).without(topicId));
  }
}
