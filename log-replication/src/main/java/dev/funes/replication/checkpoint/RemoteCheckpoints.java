package dev.funes.replication.checkpoint;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.RaftGroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the checkpoints of other nodes. Calls block and are interruptible. */
public interface RemoteCheckpoints {

  /** Receives the chunks of a file. An exception aborts the read. */
  @FunctionalInterface
  interface Sink {
    void accept(ByteBuffer bytes) throws IOException;
  }

  /** Pins and describes another node's newest checkpoint. Returns null if it has none. */
  @Nullable CheckpointListing describe(NodeId node, RaftGroupId group) throws IOException;

  /**
   * Reads a file of a checkpoint from a position to its end.
   *
   * @param index the checkpoint's Raft index
   * @throws IOException if the read fails or the node no longer retains the checkpoint
   */
  void read(NodeId node, RaftGroupId group, long index, String name, long position, Sink sink)
      throws IOException;
}
