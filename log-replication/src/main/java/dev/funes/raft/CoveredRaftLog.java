package dev.funes.raft;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the Raft log that a checkpoint copied from another node replaces. Entries up to the
 * checkpoint are not needed, and may be uncommitted ones of an old term. Later entries stay only if
 * the log agrees with the checkpoint; otherwise none of them can have been committed. Term and vote
 * always stay.
 */
final class CoveredRaftLog {

  private static final Logger LOG = LoggerFactory.getLogger(CoveredRaftLog.class);
  private static final long DISCARD_SECONDS_MAX = 60;

  private CoveredRaftLog() {}

  /**
   * Empties a running Raft log, and waits until its writer thread is idle. No entry may be appended
   * meanwhile. Ratis 3.3.0 on its own keeps every file that extends past the checkpoint, and drops
   * whatever its writer has queued, including the renaming and deletion of files.
   */
  static void discard(RaftLog log, TermIndex checkpoint)
      throws ExecutionException, InterruptedException, TimeoutException {
    boolean continues = log.contains(checkpoint) && log.getNextIndex() > checkpoint.getIndex() + 1;
    long start = log.getStartIndex();
    if (start != RaftLog.INVALID_LOG_INDEX && !continues) {
      log.truncate(start).get(DISCARD_SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  /**
   * Does the same before Ratis opens the log, for a node that stopped during the install.
   *
   * @param directory of the files
   * @param log the files by their first Raft index; deleted ones are removed from it
   */
  static void drop(Path directory, SortedMap<Long, Path> log, TermIndexed checkpoint)
      throws IOException {
    SortedMap<Long, Path> covered = log.headMap(checkpoint.index() + 1);
    if (!covered.isEmpty()) {
      long first = covered.lastKey();
      RaftLogScan.Last last = RaftLogScan.last(covered.sequencedValues().getLast(), first);
      if (last.index() > checkpoint.index()) {
        // Each term starts a new file, so this is also the term at the index of the checkpoint.
        covered = last.term() == checkpoint.term() ? log.headMap(first) : log;
      }
    }
    if (covered.isEmpty()) {
      return;
    }
    LOG.info(
        "removing {} files of the Raft log in {}, which the copied checkpoint of index {} replaces",
        covered.size(),
        directory,
        checkpoint.index());
    // Newest first, so that a crash leaves the file that shows a conflict until later ones are
    // gone.
    for (Path file : List.copyOf(covered.values()).reversed()) {
      Files.delete(file);
    }
    covered.clear();
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
