package dev.funes.replication.recovery;

import static dev.funes.replication.recovery.LostCluster.PLACEMENT;
import static java.util.Objects.requireNonNull;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.storage.RaftGroupDirectory;
import dev.funes.raft.storage.RaftLogFiles;
import dev.funes.replication.apply.CommittedReads;
import dev.funes.replication.apply.OwnedRows;
import dev.funes.replication.apply.StateHarness;
import dev.funes.replication.backup.RestoredCheckpoint;
import dev.funes.state.CommittedOffset;
import dev.funes.transaction.GroupSlotRows;
import dev.funes.transaction.Participant;
import dev.funes.transaction.PartitionSlot;
import dev.funes.transaction.QueueSlot;
import dev.funes.transaction.SlotRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A node that has only the start of each Raft log, after its recovery and a restart. */
final class Survivor implements AutoCloseable {
  /** Where each partition ends after its gap. */
  private static final long END_OFFSET = 1_000_000;

  final RecoveryNotes notes = new RecoveryNotes();
  private final Map<RaftGroupId, Integer> lengths;
  private final Map<RaftGroupId, StateHarness> states = new HashMap<>();
  private final Map<PartitionId, List<String>> values = new HashMap<>();

  Survivor(Path directory, LostCluster cluster, Map<RaftGroupId, Integer> lengths)
      throws IOException {
    this.lengths = lengths;
    var history = new TransactionHistory();
    Map<RaftGroupId, SurvivingGroup> groups = new TreeMap<>();
    for (var each : cluster.logs.entrySet()) {
      RaftGroupId id = each.getKey();
      var log = RaftGroupDirectory.of(directory, PLACEMENT.clusterId(), id);
      RaftLogFiles.write(
          log, LostCluster.TERM, each.getValue().subList(0, requireNonNull(lengths.get(id))));
      var group = new SurvivingGroup(id, Files.createDirectories(directory.resolve("group-" + id)));
      groups.put(id, group);
      group.replay(log, history::read);
      group.enterTerm(LostCluster.TERM + 1);
    }
    new TransactionRepair(
            groups, LostCluster.VIEW, LostCluster.CATALOG, history, new SimulatedSlotRows(), notes)
        .run();
    Map<PartitionId, Long> ends = new HashMap<>();
    LostCluster.TOPIC.partitions().forEach(id -> ends.put(id, END_OFFSET));
    for (SurvivingGroup group : groups.values()) {
      group.finish(new RestoredCheckpoint("recovered", _ -> List.of(), ends, ends, _ -> true));
      states.put(
          group.id(),
          new StateHarness(directory.resolve("group-" + group.id()), Long.MAX_VALUE / 2));
    }
  }

  boolean has(RaftGroupId group, int index) {
    return index < requireNonNull(lengths.get(group));
  }

  /** Whether the log of a participant has the decision. */
  boolean hasDecision(LostCluster.Run run, Participant participant) {
    return has(participant.raftGroup(PLACEMENT), requireNonNull(run.closedAt.get(participant)));
  }

  boolean reports(LostCluster.Producer producer) {
    return notes.losses().stream()
        .anyMatch(loss ->
            loss.contains("'" + producer.id + "'")
                || loss.contains("producer " + producer.producerId() + " "));
  }

  /** For each participant, whether clients see the effect of the transaction in it. */
  List<Boolean> effects(LostCluster.Producer producer, LostCluster.Run run) {
    return run.participants.stream().map(each -> hasEffect(producer, run, each)).toList();
  }

  private boolean hasEffect(
      LostCluster.Producer producer, LostCluster.Run run, Participant participant) {
    StateHarness replica = requireNonNull(states.get(participant.raftGroup(PLACEMENT)));
    return switch (participant) {
      case Participant.Partition(var id) ->
          values.computeIfAbsent(id, _ -> CommittedReads.all(replica, id)).contains(run.value);
      case Participant.Group(var name) -> {
        CommittedOffset now = replica.state.keyed().offset(name, LostCluster.TOPIC.topicId(), 0);
        yield now != null
            && (run.commits ? now.offset() >= run.number : now.offset() == run.number);
      }
      case Participant.QueuePartition queue -> {
        // A queue settles its records as soon as its slot says so.
        QueueSlot slot = slot(replica, queue, producer.producerId());
        yield (run.commits && hasDecision(run, queue))
            || (slot != null
                && slot.number() == run.number
                && slot.status() == QueueSlot.Status.COMMITTED);
      }
    };
  }

  private static @Nullable QueueSlot slot(
      StateHarness replica, Participant.QueuePartition queue, long producerId) {
    return new SimulatedSlotRows()
        .read(new OwnedRows(replica.state.keyed().rows()), queue).stream()
            .filter(slot -> slot.producerId() == producerId)
            .findAny()
            .orElse(null);
  }

  /** The slots that would block readers, or keep the records of a queue leased. */
  List<Object> openSlots() {
    List<Object> open = new ArrayList<>();
    for (StateHarness replica : states.values()) {
      var rows = replica.state.keyed().rows();
      SlotRows.forEach(
          rows,
          (_, slot) -> {
            if (slot instanceof PartitionSlot.Open) {
              open.add(slot);
            }
          });
      GroupSlotRows.forEachSlot(
          rows,
          (_, _, slot) -> {
            if (slot.open()) {
              open.add(slot);
            }
          });
      new OwnedRows(rows)
          .scan(
              LostCluster.QUEUE_ID,
              new byte[0],
              (_, value) -> {
                QueueSlot slot = SimulatedSlotRows.decode(value);
                if (slot.isOpen()) {
                  open.add(slot);
                }
                return true;
              });
    }
    return open;
  }

  @Override
  public void close() {
    states.values().forEach(StateHarness::abandon);
  }
}
