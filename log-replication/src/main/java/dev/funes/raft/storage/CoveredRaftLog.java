package dev.funes.raft.storage;

import dev.funes.io.Directories;
import dev.funes.raft.TermIndexed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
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

  private CoveredRaftLog() {}

  /**
   * Deletes the replaced files before Ratis opens the log, for a node that stopped during the
   * install.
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
    Directories.sync(directory);
  }
}
