package dev.funes.replication.metadata;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.PartitionMove;
import dev.funes.cluster.PartitionMove.Phase;
import dev.funes.cluster.PartitionMoves;
import dev.funes.cluster.PartitionPlacement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.replication.metadata.MoveMetadataCommand.BeginAttempt;
import dev.funes.replication.metadata.MoveMetadataCommand.Cancel;
import dev.funes.replication.metadata.MoveMetadataCommand.Defer;
import dev.funes.replication.metadata.MoveMetadataCommand.Destination;
import dev.funes.replication.metadata.MoveMetadataCommand.Finish;
import dev.funes.replication.metadata.MoveMetadataCommand.Start;
import dev.funes.replication.metadata.MoveMetadataCommand.Switch;
import dev.funes.replication.metadata.PlacementApplier.Result;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies a {@link MoveMetadataCommand} to a view, as a pure function. */
final class MoveDecisions {
  private final ClusterView view;
  private final PartitionMoves moves;

  private MoveDecisions(ClusterView view) {
    this.view = view;
    this.moves = view.placement().moves();
  }

  static Result apply(ClusterView view, MoveMetadataCommand command) {
    MoveDecisions decisions = new MoveDecisions(view);
    return switch (command) {
      case Start start -> decisions.start(start);
      case Cancel(List<PartitionId> partitions) -> decisions.cancel(Set.copyOf(partitions));
      case BeginAttempt begin -> decisions.begin(begin);
      case Switch change -> decisions.switchOver(change);
      case Defer defer -> decisions.defer(defer);
      case Finish finish -> decisions.finish(finish);
    };
  }

  private Result start(Start start) {
    if (start.bytesPerSecond() < 0) {
      return invalid(
          "bytes_per_second", "bytes_per_second must be 0 or more, was " + start.bytesPerSecond());
    }
    Map<PartitionId, PartitionMove> all = new LinkedHashMap<>();
    moves.all().forEach(move -> all.put(move.partition(), move));
    for (Destination wanted : start.moves()) {
      PartitionId id = wanted.partition();
      Result rejection = rejection(wanted, all.get(id));
      if (rejection != null) {
        return rejection;
      }
      RaftGroupId from = view.placement().raftGroupOf(id);
      if (!from.equals(wanted.to())) {
        all.putIfAbsent(
            id,
            new PartitionMove(
                id, from, wanted.to(), Phase.WAITING, view.version() + 1, start.bytesPerSecond()));
      }
    }
    if (all.size() > PartitionMoves.MOVES_MAX) {
      return invalid(
          "moves",
          "at most %d partition moves may be unfinished, but there would be %d"
              .formatted(PartitionMoves.MOVES_MAX, all.size()));
    }
    return changed(moves.withAll(List.copyOf(all.values())));
  }

  private @Nullable Result rejection(Destination wanted, @Nullable PartitionMove known) {
    PartitionId id = wanted.partition();
    Topic topic = view.topic(id.topicId());
    if (topic == null || !topic.hasPartition(id.partition())) {
      return invalid(
          "partition",
          "partition %d of the topic with id %d does not exist"
              .formatted(id.partition(), id.topicId()));
    }
    int count = view.placement().readyRaftGroupCount();
    if (wanted.to().isMetadata() || wanted.to().value() > count) {
      return invalid(
          "to_raft_group", "to_raft_group must be 1 to %d, was %s".formatted(count, wanted.to()));
    }
    if (known == null || (known.to().equals(wanted.to()) && known.phase() != Phase.CANCELLED)) {
      return null;
    }
    return invalid(
        "partition",
        "the move of %s:%d to Raft group %s has not finished"
            .formatted(topic.name(), id.partition(), known.to()));
  }

  private Result cancel(Set<PartitionId> partitions) {
    List<PartitionMove> left = new ArrayList<>();
    for (PartitionMove move : moves.all()) {
      if (move.isDecided() || !(partitions.isEmpty() || partitions.contains(move.partition()))) {
        left.add(move);
      } else if (move.phase() == Phase.COPYING) {
        left.add(move.with(Phase.CANCELLED, move.attempt()));
      }
    }
    return changed(moves.withAll(left));
  }

  private Result begin(BeginAttempt begin) {
    PartitionMove move = find(begin.partition(), begin.attempt());
    // The bound keeps the attempts of a later move above this one.
    return move == null
            || move.isDecided()
            || begin.next() <= move.attempt()
            || begin.next() > view.version() + 1
        ? outdated()
        : changed(moves.with(move.with(Phase.COPYING, begin.next())));
  }

  private Result switchOver(Switch change) {
    PartitionMove move = find(change.partition(), change.attempt());
    Topic topic = view.topic(change.partition().topicId());
    if (move != null && move.phase() == Phase.SWITCHED) {
      return changed(moves);
    }
    return move == null || topic == null || move.phase() != Phase.COPYING
        ? outdated()
        : changed(view.placement().partitions().switched(topic, move));
  }

  /** The move gets an attempt that no node runs, so its source may lift a seal. */
  private Result defer(Defer defer) {
    PartitionMove move = find(defer.partition(), defer.attempt());
    if (move == null || !move.equals(moves.running())) {
      return outdated();
    }
    List<PartitionMove> all = new ArrayList<>(moves.all());
    all.remove(move);
    all.add(move.with(move.phase(), view.version() + 1));
    return changed(moves.withAll(all));
  }

  private Result finish(Finish finish) {
    PartitionMove move = find(finish.partition(), finish.attempt());
    return move == null || !move.isDecided()
        ? outdated()
        : changed(moves.withAll(moves.all().stream().filter(each -> !each.equals(move)).toList()));
  }

  private @Nullable PartitionMove find(PartitionId partition, long attempt) {
    PartitionMove move = moves.of(partition);
    return move != null && move.attempt() == attempt ? move : null;
  }

  private Result changed(PartitionMoves next) {
    return next.equals(moves)
        ? new Result(new PlacementOutcome.Done(), view)
        : changed(view.placement().partitions().withMoves(next));
  }

  private Result changed(PartitionPlacement next) {
    return new Result(
        new PlacementOutcome.Done(),
        view.with(view.placement().withPartitions(next), view.members()));
  }

  private Result outdated() {
    return invalid("attempt", "the move has been cancelled, has ended or has a later attempt");
  }

  private Result invalid(String field, String why) {
    return new Result(new PlacementOutcome.Invalid(field, why), view);
  }
}
