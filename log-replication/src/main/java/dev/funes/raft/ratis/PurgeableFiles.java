package dev.funes.raft.ratis;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The complete files of a Raft log that nobody needs any more. */
public final class PurgeableFiles {

  /** Where the Raft log is; fails when it is being closed. */
  interface Source {
    RaftLog raftLog() throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(PurgeableFiles.class);

  private final Supplier<String> where;
  private final Source source;

  /** Invalid: nothing has been reached since the last look that found no file. */
  private final AtomicLong to = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

  /**
   * @param where names the raft group, for messages
   */
  PurgeableFiles(Supplier<String> where, Source source) {
    this.where = where;
    this.source = source;
  }

  /**
   * Any thread.
   *
   * @param index of the last entry that nobody needs
   */
  void reach(long index) {
    to.set(index);
  }

  /** How many there are. Any thread. */
  public int count() {
    return ends().size();
  }

  /** Has the Raft log delete so many, the oldest first. Any one thread. */
  public void purge(int files) {
    List<Long> ends = ends();
    if (files <= 0 || ends.isEmpty()) {
      return;
    }
    try {
      var _ = source.raftLog().purge(ends.get(Math.min(files, ends.size()) - 1));
    } catch (IOException | RuntimeException e) {
      LOG.debug("{}: skipping the purge because the Raft log is closing", where.get(), e);
    }
  }

  /** The last entry of each. */
  private List<Long> ends() {
    long last = to.get();
    if (last == RaftLog.INVALID_LOG_INDEX) {
      return List.of();
    }
    try {
      List<Long> ends = CachedEntries.ends(source.raftLog(), last);
      if (ends.isEmpty()) {
        // Asked ten times a second: no need to look again, unless more has been reached meanwhile.
        to.compareAndSet(last, RaftLog.INVALID_LOG_INDEX);
      }
      return ends;
    } catch (IOException | RuntimeException e) {
      LOG.debug("{}: skipping the purge because the Raft log is closing", where.get(), e);
      return List.of();
    }
  }
}
