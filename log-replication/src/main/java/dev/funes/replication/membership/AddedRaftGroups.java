package dev.funes.replication.membership;

import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.FatalHandler;
import java.io.IOException;

/**
 * Treats each data Raft group that appears while the node runs like one that it knew at startup. It
 * may be new, or only newer than the metadata snapshot, and then its replica may already be on
 * disk. Called on the thread of {@link Membership}.
 */
public final class AddedRaftGroups {
  /** Starts the local replica if it has files or this node is a founder; otherwise does nothing. */
  public interface Starter {
    void start(RaftGroupId id) throws IOException;
  }

  private final Starter starter;
  private final FatalHandler fatal;
  private int known;
  private boolean failed;

  /**
   * Creates an instance.
   *
   * @param known the number of data Raft groups that the startup has handled
   */
  public AddedRaftGroups(int known, Starter starter, FatalHandler fatal) {
    this.known = known;
    this.starter = starter;
    this.fatal = fatal;
  }

  /** Returns false if a replica failed to start, which stops the node. */
  boolean startAll(Placement placement) {
    while (!failed && known < placement.dataRaftGroupCount()) {
      RaftGroupId id = new RaftGroupId(++known);
      try {
        starter.start(id);
      } catch (IOException | RuntimeException e) {
        failed = true;
        fatal.fatal("raft group " + id + " cannot start: " + e.getMessage(), e);
      }
    }
    return !failed;
  }
}
