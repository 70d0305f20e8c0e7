package dev.funes.broker.group.coordinator;

import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.group.ClassicRecord;
import dev.funes.group.GroupRecord;
import dev.funes.group.StoredGroup;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.replication.command.Outcome;
import dev.funes.state.HistoryEntry;
import dev.funes.transaction.StagedOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The coordinator's access to the replicated state of consumer groups. */
interface GroupStore {
  /**
   * Returns a number that identifies this node's current leadership, or a negative one if it is not
   * the leader.
   */
  int leadership(RaftGroupId raftGroup);

  @Nullable NodeId leader(RaftGroupId raftGroup);

  RaftGroupId raftGroup(String group);

  ClusterView view();

  /** The consumer groups of a Raft group; those without members may be omitted. */
  List<String> groups(RaftGroupId raftGroup);

  /** Returns null if the group has no record. */
  @Nullable GroupRecord record(String group);

  /** Returns null unless the group is classic and has members. */
  @Nullable ClassicRecord runningClassic(String group);

  /** Returns true if any state is stored for the group. */
  boolean exists(String group);

  @Nullable Long offset(String group, PartitionId partition);

  /** The offsets that open transactions have staged. Read them before the committed ones. */
  List<StagedOffset> staged(String group);

  @Nullable HistoryEntry history(String group, long id);

  CompletableFuture<Outcome> update(
      String group, long expectedVersion, GroupRecord next, @Nullable OffsetUpdate offsets);

  /** Replaces the record of a running group with the next version, which is of the other kind. */
  CompletableFuture<Outcome> migrate(String group, StoredGroup next);

  CompletableFuture<Outcome> delete(String group, long expectedVersion);

  int membersMax();
}
