package dev.funes.raft.ratis;

import java.util.Arrays;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;

/**
 * Lets go of entries of the Raft log that are applied and that all followers have. Ratis by itself
 * keeps all of the file that is being written, and after a start all that is applied again: small
 * entries stayed for minutes, which every collection copied while the node stood still, and a node
 * with more to apply than it has heap could not start.
 *
 * <p>The newest are kept, for a follower that has them not may soon ask this node as its leader.
 * Whoever asks for others has their file read, which stays in memory until it is complete. Apply
 * thread only.
 */
final class AppliedEntries {

  /**
   * Once so much has been applied, all that was applied before it is let go of. Twice what the last
   * follower may be without, and no more: each collection copies it.
   */
  static final long KEPT_BYTES = 2 * EntryCoalescer.BYTES_MAX;

  static final int KEPT_ENTRIES = 256;

  private long next = RaftLog.INVALID_LOG_INDEX; // the first that was not let go of
  private long keptFrom;
  private long readAgainTo; // before it are the files that were complete at the start
  private int newEntries;
  private long newBytes;

  /**
   * Counts one more.
   *
   * @return whether it is time to {@link #release}
   */
  boolean add(int bytes) {
    newEntries++;
    newBytes += bytes;
    return newEntries >= KEPT_ENTRIES || newBytes >= KEPT_BYTES;
  }

  /**
   * @param index of the last entry that was added
   */
  void release(RaftServer.Division raftGroup, long index) {
    RaftLog log = raftGroup.getRaftLog();
    if (next == RaftLog.INVALID_LOG_INDEX) {
      next = CachedEntries.fileStart(log, index);
      keptFrom = next;
      readAgainTo = CachedEntries.fileStart(log, log.getNextIndex() - 1);
    }
    long to = Math.min(keptFrom, Math.max(readAgainTo, followersLack(raftGroup)));
    if (next < to) {
      // What a copied checkpoint has passed over was never here.
      CachedEntries.release(log, Math.max(next, log.getStartIndex()), to);
      next = to;
    }
    keptFrom = index + 1;
    newEntries = 0;
    newBytes = 0;
  }

  /** The first entry that a follower of this node has not acknowledged. */
  private static long followersLack(RaftServer.Division raftGroup) {
    long[] have = raftGroup.getInfo().getFollowerMatchIndices(); // null on a follower
    return have == null ? Long.MAX_VALUE : 1 + Arrays.stream(have).min().orElse(Long.MAX_VALUE - 1);
  }
}
