package dev.funes.replication.node;

import dev.funes.cluster.RaftGroupId;
import dev.funes.replication.checkpoint.CheckpointListing;
import dev.funes.replication.checkpoint.CheckpointReader;
import dev.funes.replication.checkpoint.CopyProgress;
import dev.funes.replication.checkpoint.RemoteCheckpoints;
import dev.funes.replication.data.DataGroup;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Serves this node's checkpoints to other nodes, and copies theirs. Thread-safe. */
public final class ReplicaCheckpoints {
  private final ReplicaParts parts;

  ReplicaCheckpoints(ReplicaParts parts) {
    this.parts = parts;
  }

  /**
   * How to reach the checkpoints of other nodes. Before it is called, a replica that no Raft log
   * can bring up to date waits.
   */
  public void copyFrom(RemoteCheckpoints others) {
    parts.catchUp().readFrom(others);
  }

  /** Returns the progress of this node's copy of a checkpoint, or null if it is not copying one. */
  public @Nullable CopyProgress copying(RaftGroupId id) {
    return parts.copying(id);
  }

  /**
   * The newest checkpoint of a raft group here, which is then kept for a minute, and for another
   * one after each reading of its files; null when there is none. Reads files.
   */
  public @Nullable CheckpointListing newest(RaftGroupId id) throws IOException {
    DataGroup group = parts.dataGroup(id);
    return id.isMetadata()
        ? parts.metadata().groupState().snapshot()
        : group == null ? null : group.groupState().checkpointer().pin();
  }

  /**
   * Opens a file of a checkpoint that is kept, from a position on.
   *
   * @throws IOException also when it is not kept any more
   */
  public CheckpointReader open(RaftGroupId id, long index, String file, long position)
      throws IOException {
    DataGroup group = parts.dataGroup(id);
    if (group == null) {
      throw new IOException("raft group " + id + " has no replica on this node");
    }
    return group.groupState().checkpointer().open(index, file, position);
  }
}
