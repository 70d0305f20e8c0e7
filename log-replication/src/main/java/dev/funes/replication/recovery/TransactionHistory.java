package dev.funes.replication.recovery;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.DataEntry;
import dev.funes.replication.command.GroupCommand;
import dev.funes.replication.command.TransactionCommand;
import dev.funes.transaction.Participant;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.TransactionEnd;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The transactions in the retained Raft logs of a node. Not thread-safe. */
final class TransactionHistory {
  /**
   * A commit that the coordinator knew to have reached every participant.
   *
   * @param isFirst whether the log has no earlier transaction of its producer
   */
  record Commit(
      TransactionEnd end, Set<Participant> participants, long decidedMillis, boolean isFirst) {}

  /** A commit that has reached one participant. */
  record Arrival(Participant participant, TransactionEnd end, long timeMillis) {}

  private record Timed(TransactionCommand command, long millis) {}

  private record Staging(String group, long producerId, long number) {}

  /** By transactional id, the commands since its last transaction was complete. */
  private final Map<String, List<Timed>> pending = new HashMap<>();

  private final Map<Long, Long> lastNumbers = new HashMap<>();
  private final List<Commit> commits = new ArrayList<>();
  private final List<Arrival> arrivals = new ArrayList<>();
  private final Map<Staging, Set<PartitionId>> staged = new HashMap<>();

  /** Each Raft group's entries must come in order. */
  void read(DataEntry entry) {
    long millis = entry.timeMillis();
    for (Command command : entry.commands()) {
      switch (command) {
        case TransactionCommand.AddParticipants add -> {
          complete(add.id(), add.delivered(), millis);
          note(add.id(), add, millis);
        }
        case TransactionCommand.EndTransaction end -> note(end.id(), end, millis);
        case TransactionCommand.EndKeepingEpoch end -> note(end.id(), end, millis);
        case TransactionCommand.InitTransactions init ->
            complete(init.id(), init.delivered(), millis);
        case TransactionCommand.CompleteTransaction done ->
            complete(done.id(), done.delivered(), millis);
        case Command.CloseSlot close when close.end().commit() ->
            arrivals.add(
                new Arrival(new Participant.Partition(close.partition()), close.end(), millis));
        case GroupCommand.CloseGroupSlot close when close.end().commit() ->
            arrivals.add(new Arrival(new Participant.Group(close.group()), close.end(), millis));
        case GroupCommand.StageOffsets stage ->
            stage
                .commit()
                .offsets()
                .forEach(offset ->
                    staged
                        .computeIfAbsent(
                            new Staging(stage.group(), stage.producerId(), stage.number()),
                            _ -> new HashSet<>())
                        .add(new PartitionId(offset.topicId(), offset.partition())));
        default -> {}
      }
    }
  }

  private void note(String id, TransactionCommand command, long millis) {
    pending.computeIfAbsent(id, _ -> new ArrayList<>()).add(new Timed(command, millis));
  }

  /**
   * The log has no outcomes, but apply accepts participants only before the decision, and in its
   * epoch.
   */
  private void complete(String id, @Nullable TransactionEnd end, long millis) {
    if (end == null || end.number() <= lastNumbers.getOrDefault(end.producerId(), -1L)) {
      return;
    }
    boolean isFirst = lastNumbers.put(end.producerId(), end.number()) == null;
    List<Timed> commands = pending.remove(id);
    if (commands == null || !end.commit()) {
      return;
    }
    ProducerPair decider = null;
    long decidedMillis = millis;
    Set<Participant> participants = new HashSet<>();
    for (Timed each : commands.reversed()) {
      if (decider == null) {
        decider = decider(each.command, end);
        decidedMillis = each.millis;
      } else if (each.command instanceof TransactionCommand.AddParticipants add
          && add.producer().equals(decider)) {
        participants.addAll(add.participants());
      }
    }
    commits.add(new Commit(end, Set.copyOf(participants), decidedMillis, isFirst));
  }

  private static @Nullable ProducerPair decider(TransactionCommand command, TransactionEnd end) {
    return switch (command) {
      case TransactionCommand.EndTransaction(_, var pair, _) when pair.epoch() + 1 == end.epoch() ->
          pair;
      case TransactionCommand.EndKeepingEpoch(_, var pair, _, _) when pair.epoch() == end.epoch() ->
          pair;
      default -> null;
    };
  }

  List<Commit> commits() {
    return commits;
  }

  List<Arrival> arrivals() {
    return arrivals;
  }

  /** The partitions whose offsets a transaction has staged in a consumer group. */
  Set<PartitionId> staged(String group, TransactionEnd end) {
    return staged.getOrDefault(new Staging(group, end.producerId(), end.number()), Set.of());
  }
}
