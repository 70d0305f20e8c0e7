package dev.funes.replication.node;

import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.StoredGroup;
import dev.funes.replication.GroupLimits;
import dev.funes.replication.command.GroupCommand;
import dev.funes.replication.command.GroupCommand.CommitOffsets;
import dev.funes.replication.command.GroupCommand.DeleteBookmark;
import dev.funes.replication.command.GroupCommand.DeleteGroup;
import dev.funes.replication.command.GroupCommand.DeleteOffsets;
import dev.funes.replication.command.GroupCommand.PutBookmark;
import dev.funes.replication.command.GroupCommand.StageOffsets;
import dev.funes.replication.command.GroupCommand.UpdateClassicGroup;
import dev.funes.replication.command.GroupCommand.UpdateGroup;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.data.DataGroup;
import dev.funes.state.GroupOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a node keeps of consumer groups: their records, stored offsets and bookmarks. A change goes
 * through the raft group that carries the consumer group, and is {@link Outcome.NotLeader} where
 * this node does not lead it.
 *
 * <p>Thread-safe. Futures complete as those of {@link Replica} do.
 */
public final class ConsumerGroups {

  private final Replica replica;
  private final GroupLimits limits;

  ConsumerGroups(Replica replica, GroupLimits limits) {
    this.replica = replica;
    this.limits = limits;
  }

  /** The limits of consumer groups on this node. */
  public GroupLimits limits() {
    return limits;
  }

  /**
   * Stores offsets of a consumer group, all or none. Their commit time is the leader's. {@link
   * Outcome.NotOwner} and {@link Outcome.UnknownMember} when the one who asks may not.
   *
   * @param memberId who asks; empty for somebody who is not a member
   * @param generation the newest that the member has seen
   * @throws IllegalArgumentException when a text is longer than 65,535 bytes
   */
  public CompletableFuture<Outcome> commitOffsets(
      String group, String memberId, long generation, List<GroupOffset> offsets) {
    return propose(new CommitOffsets(group, memberId, generation, offsets));
  }

  /** Commits as a member that may be static. A classic group also validates the instance id. */
  public CompletableFuture<Outcome> commitOffsets(
      String group,
      String memberId,
      String instanceId,
      long generation,
      List<GroupOffset> offsets) {
    // Below the level there is no classic group, and older nodes cannot read the instance id.
    boolean readable = replica.view().featureLevel() >= FeatureLevel.KAFKA;
    return propose(
        new CommitOffsets(group, memberId, generation, offsets, readable ? instanceId : ""));
  }

  /** Stages offsets in a transaction. The caller must have checked the feature level. */
  public CompletableFuture<Outcome> stageOffsets(StageOffsets command) {
    return propose(command);
  }

  /**
   * Forgets stored offsets of a consumer group, all or none; {@link Outcome.NotOwner} when a member
   * holds one of them.
   */
  public CompletableFuture<Outcome> deleteOffsets(String group, List<PartitionId> partitions) {
    return propose(new DeleteOffsets(group, partitions));
  }

  /**
   * Replaces the record of a consumer group, and sets offsets with it: {@link
   * Outcome.GroupUpdated}, or {@link Outcome.VersionConflict} and nothing is changed.
   *
   * @param expectedVersion of the record that is replaced; 0 when there is none
   * @param next has the version after that
   * @throws IllegalArgumentException when it has not
   */
  public CompletableFuture<Outcome> updateGroup(
      String group, long expectedVersion, GroupRecord next, @Nullable OffsetUpdate offsets) {
    return propose(new UpdateGroup(group, expectedVersion, next, offsets));
  }

  /**
   * Forgets everything of a consumer group, if its record still has this version (0: there is
   * none); else {@link Outcome.VersionConflict}.
   */
  public CompletableFuture<Outcome> deleteGroup(String group, long expectedVersion) {
    return propose(new DeleteGroup(group, expectedVersion));
  }

  /**
   * Gives the stored offsets of now a name. {@link Outcome.UnknownGroup} when there are none,
   * {@link Outcome.BookmarkExists} when the name is taken and is not to be replaced, {@link
   * Outcome.BookmarksFull}.
   */
  public CompletableFuture<Outcome> putBookmark(String group, String name, boolean replace) {
    return propose(new PutBookmark(group, name, replace, limits.bookmarksMax()));
  }

  /** Forgets a bookmark; {@link Outcome.UnknownBookmark} when there is none. */
  public CompletableFuture<Outcome> deleteBookmark(String group, String name) {
    return propose(new DeleteBookmark(group, name));
  }

  /**
   * The record of a consumer group as applied on this node; null when it has none, or when this
   * node does not replicate it.
   */
  public @Nullable StoredGroup storedGroup(String group) {
    DataGroup data = replica.dataGroup(replica.placement().raftGroupOfConsumerGroup(group));
    byte[] record = data == null ? null : data.state().groupRecord(group);
    return record == null ? null : StoredGroup.decode(record);
  }

  /** {@link #storedGroup} as {@linkplain StoredGroup#asNative the native coordinator sees it}. */
  public @Nullable GroupRecord groupRecord(String group) {
    StoredGroup record = storedGroup(group);
    return record == null ? null : record.asNative();
  }

  /**
   * Replaces the record that has the version before {@code next}. The caller must have checked the
   * feature level.
   */
  public CompletableFuture<Outcome> updateClassicGroup(String group, ClassicRecord next) {
    return propose(new UpdateClassicGroup(group, next));
  }

  private CompletableFuture<Outcome> propose(GroupCommand command) {
    RaftGroupId raftGroup = replica.placement().raftGroupOfConsumerGroup(command.group());
    DataGroup group = replica.dataGroup(raftGroup);
    return group == null ? replica.notHere(raftGroup) : group.propose(command);
  }
}
