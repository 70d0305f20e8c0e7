package dev.funes.raft.storage;

import dev.funes.io.Directories;
import dev.funes.raft.RaftSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes, at startup, most of the Raft log that the checkpoint covers. Those files let other nodes
 * catch up, but all retained files are read before the group starts, which could take minutes. A
 * node that needs deleted entries copies a checkpoint instead.
 */
final class OldRaftLog {

  /** Enough to serve a follower that was down for a few seconds. */
  static final long KEPT_BYTES = 64L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(OldRaftLog.class);

  private OldRaftLog() {}

  /**
   * Deletes the oldest files until those that the checkpoint fully covers total at most {@link
   * #KEPT_BYTES}, and none ends {@link RaftSettings#RETAINED_ENTRIES_MAX} entries before it. A
   * running node counts only from the checkpoint that it started with, so with frequent restarts it
   * never reaches its limits.
   *
   * @param log the files by their first Raft index; deleted ones are removed from it
   */
  static void drop(Path directory, SortedMap<Long, Path> log, long checkpointIndex)
      throws IOException {
    Deque<Map.Entry<Long, Path>> covered = new ArrayDeque<>(); // newest first
    Map.Entry<Long, Path> before = null;
    for (Map.Entry<Long, Path> file : log.entrySet()) {
      if (before != null && file.getKey() <= checkpointIndex + 1) {
        covered.addFirst(before);
      }
      before = file;
    }
    long keptBytes = 0;
    while (!covered.isEmpty()) {
      keptBytes += Files.size(covered.getFirst().getValue());
      long lastIndex = log.tailMap(covered.getFirst().getKey() + 1).firstKey() - 1;
      if (keptBytes > KEPT_BYTES
          || checkpointIndex - lastIndex >= RaftSettings.RETAINED_ENTRIES_MAX) {
        break;
      }
      covered.removeFirst();
    }
    if (covered.isEmpty()) {
      return;
    }
    LOG.info(
        "dropping {} files of the Raft log in {}, which the checkpoint of index {} covers",
        covered.size(),
        directory,
        checkpointIndex);
    while (!covered.isEmpty()) {
      Map.Entry<Long, Path> oldest = covered.removeLast(); // so that a crash leaves no gap
      Files.delete(oldest.getValue());
      log.remove(oldest.getKey());
    }
    Directories.sync(directory);
  }
}
