package dev.funes.replication.recovery;

import static java.util.Objects.requireNonNull;

import dev.funes.cluster.Catalog;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.log.PartitionLog;
import dev.funes.replication.command.Command;
import dev.funes.replication.command.GroupCommand;
import dev.funes.state.RowReader;
import dev.funes.transaction.GroupSlotRows;
import dev.funes.transaction.Participant;
import dev.funes.transaction.PartitionSlot;
import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.QueueSlot;
import dev.funes.transaction.SlotRows;
import dev.funes.transaction.Transaction;
import dev.funes.transaction.TransactionChanges;
import dev.funes.transaction.TransactionEnd;
import dev.funes.transaction.TransactionRows;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Finds each producer's first transaction that the node may have only in part, and undoes it and
 * all later ones. A transaction is whole if its coordinator and every participant have the
 * decision.
 *
 * <p>For example, a producer has committed three transactions in the partitions A and B. The Raft
 * log of B ends before the decision of the second:
 *
 * <pre>
 * transaction   coordinator   A           B
 * 1             committed     committed   committed
 * 2             committed     committed   open
 * 3             committed     committed   -
 * </pre>
 *
 * <p>The producer is in doubt from 2 on. {@link #undoCommits} removes the records of 2 and 3 from
 * A, and {@link #closeOpenSlots} aborts 2 in B. Only 1 remains.
 *
 * <p>Suppose that 2 has also acknowledged messages in a queue, which has the decision. They are
 * gone, and the records in A and B are all that is left of them. So {@link #keepSettled} moves the
 * doubt to 3, and 2 is committed in B. The plan reports a loss, because B may lack records of 2.
 */
final class TransactionRepair {
  /** A Raft group that has entries this long after a decision does not lag behind it. */
  private static final long LAG_MILLIS_MAX = TimeUnit.MINUTES.toMillis(30);

  /** The lost nodes may have allocated this many producer ids. */
  private static final long SERIALS_SKIPPED = 1L << 28;

  private record SlotKey(Participant participant, long producerId) {}

  private record Slot(long number, short epoch, boolean isOpen, long millis) {}

  /** The transactions from this number on, none of which was decided before this time. */
  private record Doubt(long number, long millis) {}

  private final Map<RaftGroupId, SurvivingGroup> groups;
  private final ClusterView view;
  private final Catalog catalog;
  private final TransactionHistory history;
  private final SurvivingQueueSlots queueSlots;
  private final RecoveryNotes notes;
  private final Map<SlotKey, Slot> slots = new HashMap<>();
  private final Map<Long, String> ids = new HashMap<>();
  private final Map<Long, Doubt> doubts = new HashMap<>();
  private final Set<Long> unchecked = new TreeSet<>();

  /** By producer id, the latest transaction that may have settled records of a queue. */
  private final Map<Long, QueueSlot> settled = new HashMap<>();

  /** The view must place each partition where it is now. */
  TransactionRepair(
      Map<RaftGroupId, SurvivingGroup> groups,
      ClusterView view,
      Catalog catalog,
      TransactionHistory history,
      QueueSlotRows queueSlotRows,
      RecoveryNotes notes) {
    this.queueSlots = new SurvivingQueueSlots(queueSlotRows);
    this.groups = groups;
    this.view = view;
    this.catalog = catalog;
    this.history = history;
    this.notes = notes;
  }

  void run() throws IOException {
    groups.values().forEach(this::readSlots);
    groups.values().forEach(this::checkLatest);
    history.commits().forEach(this::check);
    slots.forEach(this::check);
    keepSettled();
    undoCommits();
    closeOpenSlots();
    resetIds();
    for (long producerId : unchecked) {
      notes.loss(
          "transactions of %s may be partial, because the node no longer has what it needs to undo them"
              .formatted(name(producerId)));
    }
  }

  private void readSlots(SurvivingGroup group) {
    RowReader rows = group.state().keyed().rows();
    SlotRows.forEach(
        rows,
        (id, slot) -> {
          if (group.state().partitions().log(id) != null) {
            slots.put(
                new SlotKey(new Participant.Partition(id), slot.producerId()),
                switch (slot) {
                  case PartitionSlot.Open open ->
                      new Slot(open.number(), open.epoch(), true, open.openedMillis());
                  case PartitionSlot.Closed closed ->
                      new Slot(closed.number(), closed.epoch(), false, closed.closedMillis());
                });
          }
        });
    queueSlots.forEach(
        group,
        view,
        catalog,
        (queue, slot) -> {
          slots.put(
              new SlotKey(queue, slot.producerId()),
              new Slot(slot.number(), (short) 0, slot.isOpen(), slot.millis()));
          settled.merge(
              slot.producerId(),
              slot,
              (a, b) ->
                  lastSettled(a) > lastSettled(b)
                          || (lastSettled(a) == lastSettled(b) && a.number() < b.number())
                      ? a
                      : b);
        });
    GroupSlotRows.forEachSlot(
        rows,
        (name, producerId, slot) ->
            slots.put(
                new SlotKey(new Participant.Group(name), producerId),
                new Slot(slot.number(), slot.epoch(), slot.open(), slot.timeMillis())));
  }

  /** The participants of a transaction that the coordinator has not decided are unknown. */
  private void checkLatest(SurvivingGroup coordinator) {
    TransactionRows rows = new TransactionRows(coordinator.state().keyed().rows());
    rows.scan(
        false,
        "",
        "",
        (id, record) -> {
          Transaction latest = record.latest();
          ids.put(record.producer().producerId(), id);
          doubt(
              record.producer().producerId(),
              latest.number() + (latest.isOpen() ? 0 : 1),
              coordinator.lastMillis());
          return true;
        });
    rows.active()
        .forEach((id, record) -> {
          TransactionEnd end = record.latest().end();
          if (end != null && end.commit()) {
            check(
                new TransactionHistory.Commit(
                    end,
                    Set.copyOf(rows.participants(id, end.number())),
                    record.updatedMillis(),
                    false));
          }
        });
  }

  private void check(TransactionHistory.Commit commit) {
    long producerId = commit.end().producerId();
    for (Participant participant : commit.participants()) {
      SurvivingGroup group = groupOf(participant);
      Slot slot = slots.get(new SlotKey(participant, producerId));
      long ended = slot == null ? -1 : slot.number - (slot.isOpen ? 1 : 0);
      boolean isDeleted =
          participant
                  .partition()
                  .filter(id -> view.topic(id.topicId()) == null && !view.isNewer(id))
                  .isPresent()
              || (participant instanceof Participant.QueuePartition queue
                  && catalog.isDeleted(queue.queueId()));
      if (ended < commit.end().number()
          && !isDeleted
          && !group.isMissing()
          && group.lastMillis() < commit.decidedMillis() + LAG_MILLIS_MAX) {
        doubt(producerId, commit.end().number(), commit.decidedMillis());
        if (commit.isFirst() && coordinatorOf(producerId).purgedMillis() > group.lastMillis()) {
          unchecked.add(producerId);
        }
      }
    }
  }

  private void check(SlotKey key, Slot slot) {
    SurvivingGroup coordinator = coordinatorOf(key.producerId);
    if (slot.isOpen) {
      doubt(key.producerId, slot.number, slot.millis);
    }
    // The coordinator has yet to allocate this producer id.
    if (!coordinator.isMissing()
        && ProducerPair.serialOf(key.producerId) >= nextSerial(coordinator)) {
      doubt(key.producerId, 0, coordinator.lastMillis());
    }
  }

  private void doubt(long producerId, long number, long millis) {
    doubts.merge(
        producerId,
        new Doubt(number, millis),
        (a, b) -> a.number < b.number || (a.number == b.number && a.millis > b.millis) ? a : b);
  }

  /**
   * An acknowledgement cannot be undone, so undoing the rest of its transaction would lose
   * messages.
   */
  private void keepSettled() {
    settled.forEach((producerId, slot) -> {
      Doubt doubt = doubts.get(producerId);
      // Numbers start at 1, so 0 means that nothing was settled.
      if (doubt != null && Math.max(doubt.number, 1) <= lastSettled(slot)) {
        doubts.put(producerId, new Doubt(lastSettled(slot) + 1, doubt.millis));
        unchecked.add(producerId);
      }
    });
  }

  /** The last transaction that may have settled records in the slot's queue. */
  private static long lastSettled(QueueSlot slot) {
    return slot.number() - (slot.status() == QueueSlot.Status.COMMITTED ? 0 : 1);
  }

  private void undoCommits() throws IOException {
    Map<Participant, List<TransactionHistory.Arrival>> arrivals = new HashMap<>();
    Map<Long, Set<Long>> undone = new TreeMap<>();
    for (TransactionHistory.Arrival each : history.arrivals()) {
      Doubt doubt = doubts.get(each.end().producerId());
      if (doubt != null && each.end().number() >= doubt.number) {
        arrivals.computeIfAbsent(each.participant(), _ -> new ArrayList<>()).add(each);
        undone
            .computeIfAbsent(each.end().producerId(), _ -> new HashSet<>())
            .add(each.end().number());
      }
    }
    for (var each : arrivals.entrySet()) {
      var undo = new CommitUndo(groupOf(each.getKey()), each.getValue());
      boolean isComplete =
          switch (each.getKey()) {
            case Participant.Partition(var id) -> undo.removeRecords(id);
            case Participant.QueuePartition _ -> false;
            case Participant.Group(var name) ->
                undo.revertOffsets(name, history, this::startOffset);
          };
      if (!isComplete) {
        each.getValue().forEach(arrival -> unchecked.add(arrival.end().producerId()));
      }
    }
    slots.forEach((key, slot) -> {
      Doubt doubt = doubts.get(key.producerId);
      if (doubt != null
          && slot.number - (slot.isOpen ? 1 : 0) >= doubt.number
          && groupOf(key.participant).purgedMillis() > doubt.millis) {
        unchecked.add(key.producerId);
      }
    });
    undone.forEach((producerId, numbers) ->
        notes.repair(
            "committed transactions of %s that are undone, because the node may lack a part: the last %d"
                .formatted(name(producerId), numbers.size())));
  }

  private void closeOpenSlots() throws IOException {
    for (var each : slots.entrySet()) {
      SlotKey key = each.getKey();
      Slot slot = each.getValue();
      if (slot.isOpen) {
        QueueSlot known = settled.get(key.producerId);
        // Another queue gets its records back, because the node may lack their results.
        boolean commits =
            known != null
                && known.number() == slot.number
                && known.status() == QueueSlot.Status.COMMITTED
                && key.participant instanceof Participant.Partition;
        var end = new TransactionEnd(key.producerId, slot.epoch, slot.number, commits);
        groupOf(key.participant)
            .apply(
                switch (key.participant) {
                  case Participant.Partition(var id) -> new Command.CloseSlot(id, end);
                  case Participant.QueuePartition queue ->
                      queueSlots.close(groupOf(queue), queue, end);
                  case Participant.Group(var name) -> new GroupCommand.CloseGroupSlot(name, end);
                });
        notes.repair(
            "the open transaction of %s is %s"
                .formatted(name(key.producerId), commits ? "committed" : "aborted"));
      }
    }
  }

  /** Each producer gets a new producer id, because slots may be ahead of their coordinator. */
  private void resetIds() throws IOException {
    long next =
        SERIALS_SKIPPED
            + groups.values().stream().mapToLong(TransactionRepair::nextSerial).max().orElse(0);
    for (SurvivingGroup group : groups.values()) {
      group.change(changes -> new TransactionChanges(changes::rows).reset(next));
    }
  }

  private static long nextSerial(SurvivingGroup coordinator) {
    return TransactionChanges.writtenNextSerial(coordinator.state().keyed().rows());
  }

  private long startOffset(PartitionId id) {
    PartitionLog log = groupOf(new Participant.Partition(id)).state().partitions().log(id);
    return log == null ? 0 : log.logStartOffset();
  }

  private SurvivingGroup groupOf(Participant participant) {
    return requireNonNull(groups.get(participant.raftGroup(view.placement())));
  }

  private SurvivingGroup coordinatorOf(long producerId) {
    return requireNonNull(groups.get(ProducerPair.coordinatorOf(producerId)));
  }

  private String name(long producerId) {
    return ids.containsKey(producerId) ? "'" + ids.get(producerId) + "'" : "producer " + producerId;
  }
}
