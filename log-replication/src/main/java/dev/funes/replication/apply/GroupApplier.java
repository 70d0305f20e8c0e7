package dev.funes.replication.apply;

import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.OffsetTarget;
import dev.funes.group.StoredGroup;
import dev.funes.replication.command.GroupCommand;
import dev.funes.replication.command.GroupCommand.CloseGroupSlot;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.GroupCommand.CopyOffsets;
import dev.funes.replication.command.GroupCommand.DeleteBookmark;
import dev.funes.replication.command.GroupCommand.DeleteGroup;
import dev.funes.replication.command.GroupCommand.DeleteOffsets;
import dev.funes.replication.command.GroupCommand.DeleteUnreadOffsets;
import dev.funes.replication.command.GroupCommand.ExpireGroup;
import dev.funes.replication.command.GroupCommand.ExpireGroupSlots;
import dev.funes.replication.command.GroupCommand.LegacyDeleteOffsets;
import dev.funes.replication.command.GroupCommand.MigrateGroup;
import dev.funes.replication.command.GroupCommand.PutBookmark;
import dev.funes.replication.command.GroupCommand.StageOffsets;
import dev.funes.replication.command.GroupCommand.StoreOffsets;
import dev.funes.replication.command.GroupCommand.TrimHistory;
import dev.funes.replication.command.GroupCommand.UpdateClassicGroup;
import dev.funes.replication.command.GroupCommand.UpdateGroup;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.replication.command.Outcome.Applied;
import dev.funes.replication.command.Outcome.BookmarkExists;
import dev.funes.replication.command.Outcome.BookmarksFull;
import dev.funes.replication.command.Outcome.ClassicRejection;
import dev.funes.replication.command.Outcome.Done;
import dev.funes.replication.command.Outcome.GroupUpdated;
import dev.funes.replication.command.Outcome.UnknownBookmark;
import dev.funes.replication.command.Outcome.UnknownGroup;
import dev.funes.replication.command.Outcome.VersionConflict;
import dev.funes.state.Bookmark;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import dev.funes.state.KeyedState;
import dev.funes.state.OffsetCause;
import dev.funes.state.OffsetChange;
import dev.funes.transaction.StagedOffset;
import dev.funes.transaction.TransactionEnd;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of consumer groups. Stale members are fenced here, where all replicas reach
 * the same decision, because the coordinator itself may be stale. Apply thread only.
 */
final class GroupApplier {

  private static final String NO_MEMBER = "";
  private static final int EPOCH_UNKNOWN = -1;

  private final KeyedState keyed;
  private final EntryChanges changes;
  private final KnownGroups groups;
  private final GroupSlots slots;

  private long timeMillis;

  GroupApplier(KeyedState keyed, EntryChanges changes) {
    this.keyed = keyed;
    this.changes = changes;
    this.groups = new KnownGroups(keyed);
    this.slots = new GroupSlots(keyed, changes);
  }

  Applied apply(GroupCommand command, long timeMillis) throws IOException {
    this.timeMillis = timeMillis;
    return switch (command) {
      case CommitOffsets commit -> commit(commit);
      case CopyOffsets(String group, List<GroupOffset> offsets) -> copy(group, offsets);
      case StageOffsets stage -> stage(stage);
      case CloseGroupSlot(String group, TransactionEnd end) -> close(group, end);
      case ExpireGroupSlots(String group, long beforeMillis) -> {
        slots.expire(group, beforeMillis);
        yield new Done();
      }
      case DeleteOffsets(String group, List<PartitionId> partitions) -> delete(group, partitions);
      case DeleteUnreadOffsets delete -> deleteUnread(delete);
      case UpdateGroup update -> update(update);
      case UpdateClassicGroup update -> updateClassic(update);
      case MigrateGroup(String group, StoredGroup next) -> migrate(group, next);
      case DeleteGroup(String group, long expectedVersion) -> deleteGroup(group, expectedVersion);
      case ExpireGroup expire -> expire(expire);
      case TrimHistory(String group, long beforeId, long resetsBeforeId) -> {
        changes.flush();
        changes.now().trimHistory(group, beforeId);
        changes.now().trimResets(group, resetsBeforeId);
        yield new Done();
      }
      case PutBookmark put -> putBookmark(put);
      case DeleteBookmark(String group, String name) -> deleteBookmark(group, name);
      case StoreOffsets(String group, List<GroupOffset> offsets) -> {
        offsets.forEach(each -> put(group, each));
        yield new Done();
      }
      case LegacyDeleteOffsets(String group, List<PartitionId> partitions) -> {
        partitions.forEach(
            each -> changes.now().deleteOffset(group, each.topicId(), each.partition()));
        yield new Done();
      }
    };
  }

  private Applied commit(CommitOffsets commit) {
    Applied problem = problem(commit);
    if (problem != null) {
      return problem;
    }
    commit.offsets().forEach(each -> slots.supersede(commit.group(), partition(each)));
    store(commit.group(), commit.memberId(), commit.offsets());
    return new Done();
  }

  private Applied copy(String group, List<GroupOffset> offsets) throws IOException {
    changes.flush();
    StoredGroup record = groups.get(group).record();
    boolean hasOwnOffset =
        offsets.stream()
            .anyMatch(each -> {
              CommittedOffset stored =
                  changes.now().offset(group, each.topicId(), each.partition());
              return stored != null && stored.leaderEpoch() != CopyOffsets.EPOCH;
            });
    if (hasOwnOffset || (record != null && record.memberCount() > 0) || slots.hasOpenSlot(group)) {
      return ClassicRejection.HAS_MEMBERS;
    }
    store(group, NO_MEMBER, offsets);
    return new Done();
  }

  private Applied stage(StageOffsets stage) {
    CommitOffsets commit = stage.commit();
    Applied problem = problem(stage);
    // A member that waits for its assignment may finish its transaction, as in Kafka.
    if (problem != null && problem != ClassicRejection.UNASSIGNED) {
      return problem;
    }
    long generation =
        groups.get(commit.group()).record() instanceof GroupRecord record ? record.generation() : 0;
    return slots.stage(stage, generation, timeMillis);
  }

  private Applied close(String group, TransactionEnd end) throws IOException {
    List<StagedOffset> committed = slots.close(group, end, timeMillis);
    if (!committed.isEmpty()) {
      store(
          group,
          committed.getFirst().memberId(),
          committed.stream().map(StagedOffset::offset).toList());
    }
    return new Done();
  }

  private @Nullable Applied problem(StageOffsets stage) {
    CommitOffsets commit = stage.commit();
    if (commit.memberId().isEmpty()) {
      return stage.checksOwners() ? problem(commit) : null;
    }
    return groups.get(commit.group()).stagingProblem(commit, partitions(commit));
  }

  private static List<PartitionId> partitions(CommitOffsets commit) {
    return commit.offsets().stream().map(GroupApplier::partition).toList();
  }

  private @Nullable Applied problem(CommitOffsets commit) {
    KnownGroup known = groups.get(commit.group());
    List<PartitionId> partitions = partitions(commit);
    return commit.memberId().isEmpty()
        ? known.problem(partitions)
        : known.problem(commit, partitions);
  }

  private void store(String group, String memberId, List<GroupOffset> offsets) {
    List<OffsetChange> changed = new ArrayList<>(offsets.size());
    for (GroupOffset each : offsets) {
      Long from = offset(group, each.topicId(), each.partition());
      put(group, each);
      Long to = position(each.offset());
      if (!Objects.equals(from, to)) {
        changed.add(new OffsetChange(each.topicId(), each.partition(), from, to));
      }
    }
    if (!changed.isEmpty()) {
      addHistory(group, OffsetCause.COMMIT, memberId, 0, changed);
    }
  }

  private Applied delete(String group, List<PartitionId> partitions) {
    Applied problem = groups.get(group).problem(partitions);
    return problem != null ? problem : deleteExisting(group, partitions);
  }

  private Applied deleteUnread(DeleteUnreadOffsets delete) {
    long version = groups.get(delete.group()).version();
    return version != delete.expectedVersion()
        ? new VersionConflict(version)
        : deleteExisting(delete.group(), delete.partitions());
  }

  private Applied deleteExisting(String group, List<PartitionId> partitions) {
    List<OffsetTarget> targets = new ArrayList<>();
    for (PartitionId each : partitions) {
      if (changes.now().offset(group, each.topicId(), each.partition()) != null) {
        targets.add(new OffsetTarget(each.topicId(), each.partition(), null));
      }
    }
    if (!targets.isEmpty()) {
      set(group, new OffsetUpdate(OffsetCause.DELETE, 0, targets));
    }
    return new Done();
  }

  private Applied update(UpdateGroup update) throws IOException {
    String group = update.group();
    long version = groups.get(group).version();
    if (version != update.expectedVersion()) {
      return new VersionConflict(version);
    }
    GroupRecord next = update.next();
    if (groups.get(group).record() instanceof ClassicRecord classic) {
      if (classic.memberCount() > 0) {
        return ClassicRejection.HAS_MEMBERS;
      }
      if (!next.isInUse()) { // A reset does not change the kind of the group.
        return replace(group, classic.next(), update.offsets());
      }
    }
    return replace(group, next, update.offsets());
  }

  private Applied updateClassic(UpdateClassicGroup update) throws IOException {
    KnownGroup known = groups.get(update.group());
    if (known.version() != update.next().version() - 1) {
      return new VersionConflict(known.version());
    }
    if (known.record() instanceof GroupRecord other && other.isInUse()) {
      return ClassicRejection.NATIVE_IN_USE;
    }
    return replace(update.group(), update.next(), null);
  }

  private Applied migrate(String group, StoredGroup next) throws IOException {
    long version = groups.get(group).version();
    return version == next.version() - 1
        ? replace(group, next, null)
        : new VersionConflict(version);
  }

  private Applied replace(String group, StoredGroup next, @Nullable OffsetUpdate offsets)
      throws IOException {
    changes.now().putGroupRecord(group, next.encode());
    long historyId = offsets == null ? 0 : set(group, offsets);
    changes.flush(); // The record must be readable after the cache evicts it.
    groups.put(group, KnownGroup.of(next));
    return new GroupUpdated(next.version(), historyId);
  }

  private Applied deleteGroup(String group, long expectedVersion) throws IOException {
    long version = groups.get(group).version();
    if (version != expectedVersion) {
      return new VersionConflict(version);
    }
    if (groups.get(group).record() instanceof ClassicRecord classic && classic.memberCount() > 0) {
      return ClassicRejection.HAS_MEMBERS;
    }
    slots.supersedeAll(group);
    changes.flush(); // Flushed rows are cheaper to delete.
    changes.now().deleteGroup(group);
    changes.flush();
    groups.put(group, KnownGroup.of(null));
    return new Done();
  }

  /** Checks the expiry again, because the group may have been used since the proposal. */
  private Applied expire(ExpireGroup expire) throws IOException {
    changes.flush();
    return !slots.hasOpenSlot(expire.group())
            && keyed.lastUsedMillis(expire.group()) < expire.beforeMillis()
        ? deleteGroup(expire.group(), expire.expectedVersion())
        : new Done();
  }

  private Applied putBookmark(PutBookmark put) throws IOException {
    changes.flush();
    List<GroupOffset> offsets = keyed.offsets(put.group());
    if (offsets.isEmpty()) {
      return new UnknownGroup();
    }
    if (keyed.bookmark(put.group(), put.name()) == null) {
      if (keyed.bookmarkCount(put.group()) >= put.bookmarksMax()) {
        return new BookmarksFull(put.bookmarksMax());
      }
    } else if (!put.replace()) {
      return new BookmarkExists();
    }
    changes.now().putBookmark(put.group(), new Bookmark(put.name(), timeMillis, offsets));
    return new Done();
  }

  private Applied deleteBookmark(String group, String name) throws IOException {
    changes.flush();
    if (keyed.bookmark(group, name) == null) {
      return new UnknownBookmark();
    }
    changes.now().deleteBookmark(group, name);
    return new Done();
  }

  /** Sets all target offsets, including unchanged ones, and returns the history entry's id. */
  private long set(String group, OffsetUpdate update) {
    List<OffsetChange> changed = new ArrayList<>(update.targets().size());
    for (OffsetTarget target : update.targets()) {
      slots.supersede(group, new PartitionId(target.topicId(), target.partition()));
      Long to = target.offset();
      changed.add(
          new OffsetChange(
              target.topicId(),
              target.partition(),
              offset(group, target.topicId(), target.partition()),
              to));
      if (to == null) {
        changes.now().deleteOffset(group, target.topicId(), target.partition());
      } else {
        CommittedOffset offset = new CommittedOffset(to, EPOCH_UNKNOWN, "", 0);
        put(group, new GroupOffset(target.topicId(), target.partition(), offset));
      }
    }
    return addHistory(group, update.cause(), NO_MEMBER, update.undoneId(), changed);
  }

  private void put(String group, GroupOffset each) {
    CommittedOffset offset = each.offset();
    changes
        .now()
        .putOffset(
            group,
            each.topicId(),
            each.partition(),
            new CommittedOffset(
                offset.offset(), offset.leaderEpoch(), offset.metadata(), timeMillis));
  }

  private @Nullable Long offset(String group, long topicId, int partition) {
    return position(changes.now().offset(group, topicId, partition));
  }

  private static @Nullable Long position(@Nullable CommittedOffset stored) {
    return stored == null || stored.offset() < 0 ? null : stored.offset();
  }

  private long addHistory(
      String group, OffsetCause cause, String memberId, long undoneId, List<OffsetChange> changed) {
    return changes.now().addHistory(group, timeMillis, cause, memberId, undoneId, changed);
  }

  private static PartitionId partition(GroupOffset offset) {
    return new PartitionId(offset.topicId(), offset.partition());
  }
}
