package dev.funes.replication.recovery;

import static java.util.Objects.requireNonNull;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.PartitionPlacement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.replication.apply.MoveState;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.MoveCommand;
import dev.funes.replication.disk.LocalPartitions;
import dev.funes.state.RowRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Puts each partition into exactly one Raft group. The metadata, the source and the target of a
 * move may each have reached another step.
 */
final class PartitionRepair {
  /** A partition in one Raft group. A copy that is not whole lacks batches or rows. */
  private record Stay(
      SurvivingGroup group,
      LocalPartitions.Partition partition,
      long attempt,
      boolean isCopy,
      boolean isWhole) {}

  private static final Comparator<Stay> BEST_LAST =
      Comparator.comparing(Stay::isWhole)
          .thenComparingLong(stay -> stay.partition.log().endOffset())
          .thenComparing(stay -> !stay.isCopy)
          .thenComparingLong(Stay::attempt)
          .thenComparing(stay -> !stay.group.state().moves().isClosed(stay.partition.id()));

  private final ClusterView view;
  private final Function<PartitionId, List<RowRange>> queueRows;
  private final RecoveryNotes notes;
  private final Map<PartitionId, Long> endedCopies = new HashMap<>();

  PartitionRepair(
      ClusterView view, Function<PartitionId, List<RowRange>> queueRows, RecoveryNotes notes) {
    this.view = view;
    this.queueRows = queueRows;
    this.notes = notes;
  }

  void read(DataEntry entry) {
    for (Command command : entry.commands()) {
      if (command instanceof MoveCommand.EndCopy end) {
        endedCopies.merge(end.partition(), end.attempt(), Math::max);
      }
    }
  }

  /** Returns where the partitions are afterwards. No move is left. */
  PartitionPlacement run(Map<RaftGroupId, SurvivingGroup> groups) throws IOException {
    Map<PartitionId, List<Stay>> stays = new TreeMap<>();
    for (SurvivingGroup group : groups.values()) {
      for (LocalPartitions.Captured each : group.state().partitions().positions()) {
        PartitionId id = each.partition().id();
        MoveState move = group.state().moves().of(id);
        long attempt = move == null ? 0 : move.attempt();
        boolean isCopy = group.state().partitions().copy(id) != null;
        stays
            .computeIfAbsent(id, _ -> new ArrayList<>())
            .add(
                new Stay(
                    group,
                    each.partition(),
                    attempt,
                    isCopy,
                    !isCopy || endedCopies.getOrDefault(id, -1L) == attempt));
      }
    }
    PartitionPlacement placement = view.placement().partitions();
    for (Topic topic : view.topics()) {
      for (PartitionId id : topic.partitions().toList()) {
        RaftGroupId placed = view.placement().raftGroupOf(id);
        List<Stay> found = stays.remove(id);
        if (found == null) {
          create(topic, id, requireNonNull(groups.get(placed)));
          continue;
        }
        RaftGroupId kept = keepBest(id, found);
        if (!kept.equals(placed)) {
          placement =
              placement.switched(
                  topic, new PartitionMove(id, placed, kept, PartitionMove.Phase.SWITCHED, 0, 0));
        }
        if (!kept.equals(placed) || found.size() > 1 || placement.moves().of(id) != null) {
          notes.repair(
              "the move of %s ends with the partition in raft group %s"
                  .formatted(RecoveryNotes.name(view, id), kept));
        }
      }
    }
    dropUnknown(stays.values().stream().flatMap(List::stream).toList());
    return placement.withMoves(placement.moves().withAll(List.of()));
  }

  private void create(Topic topic, PartitionId id, SurvivingGroup group) throws IOException {
    if (group.state().moves().of(id) != null) {
      group.apply(new Command.DropPartition(id));
    }
    if (!group.isMissing()) {
      notes.loss(
          "no raft group of this node has the partition %s, so it starts empty"
              .formatted(RecoveryNotes.name(view, id)));
    }
    group.apply(new Command.PutPartition(id, topic.name(), topic.partitionSettings()));
  }

  private RaftGroupId keepBest(PartitionId id, List<Stay> stays) throws IOException {
    Stay best = Collections.max(stays, BEST_LAST);
    for (Stay stay : stays) {
      if (!stay.equals(best)) {
        drop(stay);
      }
    }
    if (!best.isWhole) {
      notes.loss(
          "only an unfinished copy of %s is left: it may lack records and show those of aborted transactions, and its queues start over"
              .formatted(RecoveryNotes.name(view, id)));
      deleteQueueRows(best);
    }
    if (best.group.state().moves().isClosed(id)) {
      best.group.apply(
          best.isCopy
              ? new MoveCommand.Activate(id, best.attempt)
              : new MoveCommand.Unseal(id, best.attempt));
    }
    return best.group.id();
  }

  private void dropUnknown(List<Stay> stays) throws IOException {
    List<String> newer = new ArrayList<>();
    for (Stay stay : stays) {
      if (view.isNewer(stay.partition.id()) && stay.partition.log().endOffset() > 0) {
        newer.add(stay.partition.topicName() + ":" + stay.partition.id().partition());
      }
      drop(stay);
    }
    if (!newer.isEmpty()) {
      notes.loss(
          "these partitions are newer than the node's metadata, and are left out: "
              + RecoveryNotes.list(newer));
    }
  }

  private void drop(Stay stay) throws IOException {
    stay.group.apply(new Command.DropPartition(stay.partition.id()));
    deleteQueueRows(stay);
  }

  private void deleteQueueRows(Stay stay) throws IOException {
    stay.group.change(changes ->
        queueRows
            .apply(stay.partition.id())
            .forEach(
                range -> changes.rows().deleteRange(range.table(), range.from(), range.end())));
  }
}
