package dev.funes.raft;

import dev.funes.cluster.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The progress of each stage of a replica, as Raft indexes.
 *
 * @param lastIndex the last entry that the Raft log has accepted
 * @param flushedIndex the last entry that is on disk
 * @param committedIndex the last entry that this replica has and knows to be committed
 * @param installing the replica is switching to a checkpoint that it has copied
 * @param leader null if this replica has not heard from a leader of its term
 * @param followers the other replicas if this one leads, otherwise empty
 */
public record ReplicaProgress(
    long lastIndex,
    long flushedIndex,
    long committedIndex,
    long appliedIndex,
    boolean installing,
    @Nullable Leader leader,
    List<Follower> followers) {

  /**
   * The progress that the leader has reported to this replica.
   *
   * @param committedIndex its commit index, which may be far beyond the entries that it has sent
   * @param sentCommitIndex the highest entry that it has told this replica to commit
   * @param sentIndex the highest entry that it has sent
   * @param failure why this replica's Raft log rejected the last entries; null if it did not
   */
  public record Leader(
      long committedIndex, long sentCommitIndex, long sentIndex, @Nullable String failure) {}

  /**
   * A follower as its leader sees it.
   *
   * @param index the last entry that it is known to have; -1 when that is unknown
   * @param silent it has not responded for an election timeout
   * @param needsCheckpoint it is being told to copy a checkpoint, and is sent no entries
   */
  public record Follower(NodeId node, long index, boolean silent, boolean needsCheckpoint) {}

  public ReplicaProgress {
    followers = List.copyOf(followers);
  }

  /** Whether the leader has sent entries that this replica has not accepted. */
  public boolean lacksEntries() {
    return leader != null
        && (leader.sentCommitIndex > committedIndex
            || leader.sentIndex > Math.max(lastIndex, flushedIndex));
  }
}
