package dev.funes.raft.ratis;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks and deletes the closed files of a Raft log that are no longer needed. */
public final class PurgeableFiles {

  /** Supplies the Raft log, and throws while it is closing. */
  interface Source {
    RaftLog raftLog() throws IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(PurgeableFiles.class);

  private final Supplier<String> where;
  private final Source source;

  /** The purge bound. Reset to the invalid index once no file is left below it. */
  private final AtomicLong bound = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

  /**
   * @param where names the Raft group, for messages
   */
  PurgeableFiles(Supplier<String> where, Source source) {
    this.where = where;
    this.source = source;
  }

  /** Sets the last index that may be purged. Thread-safe. */
  void setBound(long index) {
    bound.set(index);
  }

  /** Thread-safe. */
  public int count() {
    return ends().size();
  }

  /** Deletes up to this many files, oldest first. Only one thread may call it. */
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

  /** Returns the last index of each purgeable file. */
  private List<Long> ends() {
    long last = bound.get();
    if (last == RaftLog.INVALID_LOG_INDEX) {
      return List.of();
    }
    try {
      List<Long> ends = CachedEntries.ends(source.raftLog(), last);
      if (ends.isEmpty()) {
        // This is polled ten times a second, so skip the lookup until the bound is set again.
        bound.compareAndSet(last, RaftLog.INVALID_LOG_INDEX);
      }
      return ends;
    } catch (IOException | RuntimeException e) {
      LOG.debug("{}: skipping the purge because the Raft log is closing", where.get(), e);
      return List.of();
    }
  }
}
