package dev.funes.replication.command;

import dev.funes.cluster.PartitionId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.state.GroupOffset;
import dev.funes.transaction.TransactionEnd;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link Command} that concerns one consumer group. */
public sealed interface GroupCommand extends Command {

  String group();

  /**
   * Stores offsets, all or none, if the one who asks may. Their commit time is that of the entry,
   * not their own.
   *
   * @param memberId who asks; empty for somebody who is not a member
   * @param generation the newest that the member has seen
   * @param instanceId of a static member of a classic group; otherwise empty. A command that has
   *     one needs {@code FeatureLevel.KAFKA}.
   */
  record CommitOffsets(
      String group, String memberId, long generation, List<GroupOffset> offsets, String instanceId)
      implements GroupCommand {
    public CommitOffsets(
        String group, String memberId, long generation, List<GroupOffset> offsets) {
      this(group, memberId, generation, offsets, "");
    }

    public CommitOffsets {
      offsets = List.copyOf(offsets);
    }
  }

  /**
   * Stages offsets in the slot of a transaction, all or none, and opens the slot if necessary.
   *
   * @param number the transaction's, from its coordinator
   * @param checksOwners false to accept a non-member whatever the members own, as Kafka does
   */
  record StageOffsets(
      CommitOffsets commit, long producerId, short epoch, long number, boolean checksOwners)
      implements GroupCommand {
    /** The number of partitions that one transaction can stage in a group. */
    public static final int OFFSETS_MAX = 10_000;

    @Override
    public String group() {
      return commit.group();
    }
  }

  /** Commits or discards the offsets that a transaction has staged. It may be repeated. */
  record CloseGroupSlot(String group, TransactionEnd end) implements GroupCommand {}

  /** Forgets the group's slots that were closed before this time. */
  record ExpireGroupSlots(String group, long beforeMillis) implements GroupCommand {}

  /** Forgets offsets, all or none. */
  record DeleteOffsets(String group, List<PartitionId> partitions) implements GroupCommand {
    public DeleteOffsets {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Replaces the record, if nobody did in the meantime, and sets offsets with it.
   *
   * @param expectedVersion of the record that is replaced
   * @param next has the version after that
   */
  record UpdateGroup(
      String group, long expectedVersion, GroupRecord next, @Nullable OffsetUpdate offsets)
      implements GroupCommand {

    // Written out, so that callers in other modules see what may be null.
    public UpdateGroup(
        String group, long expectedVersion, GroupRecord next, @Nullable OffsetUpdate offsets) {
      if (next.version() != expectedVersion + 1) {
        throw new IllegalArgumentException(
            "expected version " + (expectedVersion + 1) + ", was " + next.version());
      }
      this.group = group;
      this.expectedVersion = expectedVersion;
      this.next = next;
      this.offsets = offsets;
    }
  }

  /**
   * Replaces the record that has the version before {@code next}. Needs {@code FeatureLevel.KAFKA}.
   */
  record UpdateClassicGroup(String group, ClassicRecord next) implements GroupCommand {}

  /** Forgets the record, offsets, history and bookmarks, if the record is this one still. */
  record DeleteGroup(String group, long expectedVersion) implements GroupCommand {}

  /** As {@link DeleteGroup}, and only when nothing tells of use at this time or later. */
  record ExpireGroup(String group, long expectedVersion, long beforeMillis)
      implements GroupCommand {}

  /** Forgets history: commits before one entry, and everything else before another. */
  record TrimHistory(String group, long beforeId, long resetsBeforeId) implements GroupCommand {}

  /**
   * Gives the offsets of now a name.
   *
   * @param replace an older bookmark of the name goes
   * @param bookmarksMax one more is refused
   */
  record PutBookmark(String group, String name, boolean replace, int bookmarksMax)
      implements GroupCommand {}

  /** Forgets a bookmark. */
  record DeleteBookmark(String group, String name) implements GroupCommand {}

  /** As nodes stored offsets before there were records and history; in old Raft logs only. */
  record StoreOffsets(String group, List<GroupOffset> offsets) implements GroupCommand {
    public StoreOffsets {
      offsets = List.copyOf(offsets);
    }
  }

  /**
   * Deletes offsets without validation or a history entry. Old Raft logs contain it, and it removes
   * the offsets of deleted topics from classic groups.
   */
  record LegacyDeleteOffsets(String group, List<PartitionId> partitions) implements GroupCommand {
    public LegacyDeleteOffsets {
      partitions = List.copyOf(partitions);
    }
  }
}
