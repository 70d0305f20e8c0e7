package dev.funes.replication.membership;

import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.FatalHandler;
import java.io.IOException;

/**
 * Treats each data Raft group that appears while the node runs like one that it knew at startup. It
 * may be new, or only newer than the metadata snapshot, and then its replica may already be on
 * disk. Called on the thread of {@link ReplicaMembership}.
 */
public final class AddedRaftGroups {

  /** The local replicas of the data Raft groups. */
  public interface Replicas {
    /** Starts the replica if it has files or this node is a founder; otherwise does nothing. */
    void start(RaftGroupId id) throws IOException;

    /** Stops the replicas of Raft groups with a higher number than {@code count}. */
    void stopAbove(int count) throws IOException;
  }

  private final Replicas replicas;
  private final FatalHandler fatal;
  private int known;
  private boolean failed;

  /**
   * Creates an instance.
   *
   * @param known the number of data Raft groups that the startup has handled
   */
  public AddedRaftGroups(int known, Replicas replicas, FatalHandler fatal) {
    this.known = known;
    this.replicas = replicas;
    this.fatal = fatal;
  }

  /** Returns false if a replica failed to start or to stop, which stops the node. */
  boolean startAll(Placement placement) {
    int count = placement.dataRaftGroupCount();
    try {
      if (!failed && known > count) {
        replicas.stopAbove(count);
        known = count;
      }
      while (!failed && known < count) {
        replicas.start(new RaftGroupId(++known));
      }
    } catch (IOException | RuntimeException e) {
      failed = true;
      fatal.fatal("raft group " + known + " cannot start or stop: " + e.getMessage(), e);
    }
    return !failed;
  }
}
