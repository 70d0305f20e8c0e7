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
   * Sets the source of other nodes' checkpoints. Until then, a replica that cannot catch up from
   * the Raft log waits.
   */
  public void copyFrom(RemoteCheckpoints others) {
    parts.catchUp().readFrom(others);
  }

  /** The rate limit of copies. */
  public long bytesPerSecond() {
    return parts.catchUp().bytesPerSecond();
  }

  /** Returns the progress of this node's copy of a checkpoint, or null if it is not copying one. */
  public @Nullable CopyProgress copying(RaftGroupId id) {
    return parts.copying(id);
  }

  /**
   * Returns the newest local checkpoint of a Raft group, or null. It stays pinned for a minute
   * after this call and after each read of its files. Performs disk I/O.
   */
  public @Nullable CheckpointListing newest(RaftGroupId id) throws IOException {
    DataGroup group = parts.dataGroup(id);
    return id.isMetadata()
        ? parts.metadata().groupState().snapshot()
        : group == null ? null : group.groupState().checkpointer().pin();
  }

  /**
   * Opens a file of a pinned checkpoint at a position.
   *
   * @throws IOException if the file cannot be opened or the pin has expired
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
