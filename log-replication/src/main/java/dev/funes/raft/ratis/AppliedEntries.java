package dev.funes.raft.ratis;

import java.util.Arrays;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;

/**
 * Evicts Raft entries from the cache once they are applied and all followers have them. Ratis alone
 * caches the whole open file, and everything that is replayed at startup. Small entries would stay
 * for minutes and lengthen every GC pause, and a node with more to replay than fits its heap could
 * not start.
 *
 * <p>The newest entries stay cached, because this node may become leader and have to send them.
 * Reading an evicted entry reloads its file, which then stays in memory until it is closed. Only
 * the apply thread uses this class.
 */
final class AppliedEntries {

  /**
   * Each time this much has been applied, the entries before it are evicted. It is twice the amount
   * that may be held back from a follower, and no more, because every GC copies it.
   */
  static final long KEPT_BYTES = 2 * EntryCoalescer.BYTES_MAX;

  static final int KEPT_ENTRIES = 256;

  private long next = RaftLog.INVALID_LOG_INDEX; // the first index that is not evicted
  private long keptFrom;
  private long replayedFilesEnd; // the end of the files that were closed at startup
  private int newEntries;
  private long newBytes;

  /** Counts an applied entry, and returns true if it is time to call {@link #release}. */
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
      replayedFilesEnd = CachedEntries.fileStart(log, log.getNextIndex() - 1);
    }
    long to = Math.min(keptFrom, Math.max(replayedFilesEnd, firstUnreplicatedIndex(raftGroup)));
    if (next < to) {
      // Entries that a copied checkpoint skipped were never in this log.
      CachedEntries.release(log, Math.max(next, log.getStartIndex()), to);
      next = to;
    }
    keptFrom = index + 1;
    newEntries = 0;
    newBytes = 0;
  }

  /** Returns the first index that some follower has not acknowledged. */
  private static long firstUnreplicatedIndex(RaftServer.Division raftGroup) {
    long[] matchIndexes = raftGroup.getInfo().getFollowerMatchIndices(); // null on a follower
    return matchIndexes == null
        ? Long.MAX_VALUE
        : 1 + Arrays.stream(matchIndexes).min().orElse(Long.MAX_VALUE - 1);
  }
}
