package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.GroupCommand.StageOffsets;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import dev.funes.state.RowChanges;
import dev.funes.transaction.GroupSlot;
import dev.funes.transaction.GroupSlotRows;
import dev.funes.transaction.StagedOffset;
import dev.funes.transaction.TransactionEnd;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies the consumer groups' side of transactions. Offsets stay staged in the producer's slot
 * until the coordinator closes it. Apply thread only.
 */
final class GroupSlots {
  private final KeyedState keyed;
  private final EntryChanges changes;

  /** The producer ids with an open slot, by group, so that plain commits need no database read. */
  private final Map<String, Set<Long>> open = new HashMap<>();

  GroupSlots(KeyedState keyed, EntryChanges changes) {
    this.keyed = keyed;
    this.changes = changes;
    GroupSlotRows.forEachSlot(
        keyed.rows(),
        (group, producerId, slot) -> {
          if (slot.open()) {
            opened(group, producerId);
          }
        });
  }

  /**
   * Stages offsets whose committer has been validated.
   *
   * @param generation see {@link StagedOffset#generation}
   */
  Applied stage(StageOffsets command, long generation, long timeMillis) {
    CommitOffsets commit = command.commit();
    String group = commit.group();
    long producerId = command.producerId();
    GroupSlot slot = GroupSlotRows.slot(rows(), group, producerId);
    if (slot != null && command.epoch() < slot.epoch()) {
      return new Outcome.Fenced(slot.epoch());
    }
    if (slot != null
        && (slot.open() ? command.number() != slot.number() : command.number() <= slot.number())) {
      return new Outcome.NoOpenSlot();
    }
    int count = slot == null ? 0 : slot.offsetCount();
    for (GroupOffset each : commit.offsets()) {
      PartitionId partition = new PartitionId(each.topicId(), each.partition());
      count += GroupSlotRows.isStaged(rows(), group, producerId, partition) ? 0 : 1;
    }
    if (count > StageOffsets.OFFSETS_MAX) {
      return new Outcome.Invalid(
          "a transaction can commit at most " + StageOffsets.OFFSETS_MAX + " offsets of a group");
    }
    for (GroupOffset each : commit.offsets()) {
      GroupSlotRows.stage(
          rows(), group, new StagedOffset(producerId, each, commit.memberId(), generation));
    }
    GroupSlot next = new GroupSlot(command.epoch(), command.number(), true, count, timeMillis);
    GroupSlotRows.putSlot(rows(), group, producerId, next);
    opened(group, producerId);
    return new Outcome.Done();
  }

  /**
   * Closes the slot, also one that was never opened, and returns the offsets to commit. The caller
   * commits them before the next flush, so that readers see them as either staged or committed.
   */
  List<StagedOffset> close(String group, TransactionEnd end, long timeMillis) throws IOException {
    long producerId = end.producerId();
    GroupSlot slot = GroupSlotRows.slot(rows(), group, producerId);
    if (slot != null && end.number() < slot.number()) {
      return List.of();
    }
    List<StagedOffset> committed = List.of();
    if (slot != null && slot.open()) {
      List<StagedOffset> staged = unstage(group, producerId);
      committed = end.commit() && end.number() == slot.number() ? staged : List.of();
      open.computeIfPresent(
          group, (_, ids) -> ids.remove(producerId) && ids.isEmpty() ? null : ids);
    }
    short epoch = slot == null ? end.epoch() : (short) Math.max(slot.epoch(), end.epoch());
    GroupSlotRows.putSlot(
        rows(), group, producerId, new GroupSlot(epoch, end.number(), false, 0, timeMillis));
    return committed;
  }

  /** Drops the staged offsets of a partition whose offset was set later, outside a transaction. */
  void supersede(String group, PartitionId partition) {
    for (long producerId : open.getOrDefault(group, Set.of())) {
      GroupSlotRows.unstage(rows(), group, producerId, partition);
    }
  }

  /** Drops all staged offsets of a deleted group. Its slots stay until they are closed. */
  void supersedeAll(String group) throws IOException {
    for (long producerId : open.getOrDefault(group, Set.of())) {
      unstage(group, producerId);
    }
  }

  boolean hasOpenSlot(String group) {
    return open.containsKey(group);
  }

  void expire(String group, long beforeMillis) throws IOException {
    changes.flush();
    GroupSlotRows.forEachSlot(
        keyed.rows(),
        group,
        (_, producerId, slot) -> {
          if (!slot.open() && slot.timeMillis() < beforeMillis) {
            GroupSlotRows.deleteSlot(rows(), group, producerId);
          }
        });
  }

  private List<StagedOffset> unstage(String group, long producerId) throws IOException {
    changes.flush();
    List<StagedOffset> staged = GroupSlotRows.staged(keyed.rows(), group, producerId);
    staged.forEach(each -> GroupSlotRows.unstage(rows(), group, producerId, each.partition()));
    return staged;
  }

  private void opened(String group, long producerId) {
    open.computeIfAbsent(group, _ -> new TreeSet<>()).add(producerId);
  }

  private RowChanges rows() {
    return changes.now().rows();
  }
}
