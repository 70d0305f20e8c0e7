package dev.funes.replication.command;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.replication.disk.DiskReserve;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Command}. */
public sealed interface Outcome {

  /** A result of apply, which is the same on every replica. */
  sealed interface Applied extends Outcome
      permits Appended,
          Each,
          Done,
          UnknownPartition,
          Moving,
          OutOfOrder,
          Fenced,
          UnknownProducer,
          NoOpenSlot,
          Invalid,
          Conflict,
          NotOwner,
          UnknownMember,
          ClassicRejection,
          GroupUpdated,
          RowsChanged,
          VersionConflict,
          UnknownGroup,
          BookmarkExists,
          UnknownBookmark,
          BookmarksFull,
          TransactionOutcome {}

  /**
   * The batch is in the log and durable on a quorum.
   *
   * @param baseOffset the offset of its first record
   * @param duplicate true if the batch was appended earlier, at this offset
   */
  record Appended(long baseOffset, boolean duplicate) implements Applied {}

  /** One outcome for each target of an {@link AppendShared}. */
  record Each(List<Applied> outcomes) implements Applied {}

  /** The command succeeded. */
  record Done() implements Applied {}

  /** The Raft group has no such partition. */
  record UnknownPartition() implements Applied {}

  /**
   * Nothing was written: the partition is sealed, has moved away or has not arrived yet. Its
   * proposer gets {@link NotLeader} instead, unless this is one of {@link Each}.
   */
  record Moving() implements Applied {}

  /** A batch of this producer is missing before this one. */
  record OutOfOrder(int expectedSequence, int sequence) implements Applied {}

  /** A newer producer, with this epoch, uses the producer id. */
  record Fenced(short epoch) implements Applied {}

  /** The partition has no state for this producer, and the batch is not the producer's first. */
  record UnknownProducer() implements Applied {}

  /** Nothing was written: the transaction has ended here, or has not begun. */
  record NoOpenSlot() implements Applied {}

  /** The command or its batch is invalid or too large. Nodes validate batches before proposing. */
  record Invalid(String why) implements Applied {}

  /** The partition ends at another offset than the producer expected; nothing was written. */
  record Conflict(long endOffset) implements Applied {}

  /**
   * Nothing was stored: the caller does not own the partition, or was assigned it after the
   * generation that it sent.
   */
  record NotOwner(PartitionId partition) implements Applied {}

  /** Nothing was stored: the consumer group has no such member. */
  record UnknownMember() implements Applied {}

  /** Nothing was stored because of a rule of classic groups. */
  enum ClassicRejection implements Applied {
    /** The change needs a classic group without members. */
    HAS_MEMBERS,
    /** The group cannot become classic: it has native members or is paused. */
    NATIVE_IN_USE,
    /** The member's generation is not the group's. */
    OTHER_GENERATION,
    /** Another member has taken over the instance id. */
    FENCED_INSTANCE,
    /** The generation has no assignment yet. */
    UNASSIGNED
  }

  /**
   * The group's record was replaced.
   *
   * @param version the new version
   * @param historyId the history entry of the offset change; 0 if no offsets were set
   */
  record GroupUpdated(long version, long historyId) implements Applied {}

  /** The rows were changed, and their owner now has this version. */
  record RowsChanged(long version) implements Applied {}

  /** Nothing was stored: the record or the owner of the rows has this version instead. */
  record VersionConflict(long version) implements Applied {}

  /** The consumer group has no committed offsets. */
  record UnknownGroup() implements Applied {}

  record BookmarkExists() implements Applied {}

  record UnknownBookmark() implements Applied {}

  /** The consumer group has this many bookmarks, and may not have more. */
  record BookmarksFull(int bookmarksMax) implements Applied {}

  /**
   * This node does not lead the Raft group.
   *
   * @param leader the leader, if this node knows it
   * @param unknownOutcome true if the command was submitted and may still commit; false if it was
   *     definitely not written
   */
  record NotLeader(@Nullable NodeId leader, boolean unknownOutcome) implements Outcome {}

  /** Nothing was written: too much is in flight, or the Raft group is not ready. */
  record Busy(long retryAfterMillis) implements Outcome {}

  /** Nothing was written: a node with a replica has no free space beyond its disk reserve. */
  record DiskFull(DiskReserve.Shortage shortage) implements Outcome {}

  /** The command may or may not be written, for example after a timeout or during shutdown. */
  record UnknownOutcome(String why) implements Outcome {}
}
