package dev.funes.raft.storage;

import dev.funes.raft.CorruptRaftLogException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.CachedEntries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Truncates the torn tail that a crash may leave in a Raft log, before Ratis opens it. Ratis would
 * treat it as corruption, and none of the node's groups would start.
 *
 * <p>An invalid, unapplied record in the open file counts as torn: its fsync had not returned, so
 * it was never acknowledged. Intact records may follow it, because one fsync covers several and the
 * disk may reorder writes. If the applied index is unknown, such records may instead mean that
 * acknowledged data is corrupt, so the log is rejected. It is also rejected if the invalid record
 * was applied. {@link RaftGroupDirectory} validates the closed files.
 */
final class RaftLogTail {

  private static final Logger LOG = LoggerFactory.getLogger(RaftLogTail.class);
  private static final Pattern OPEN_FILE = Pattern.compile("log_inprogress_(\\d+)");

  private RaftLogTail() {}

  /**
   * Truncates the torn tail of a group's log, if it has one.
   *
   * @param directory the group's directory, which need not exist
   * @param checkpointIndex an index that must not be truncated; -1 if there is none
   * @param appliedIndex the index in the {@link dev.funes.raft.ratis.AppliedMark}; -1 if unknown
   * @throws CorruptRaftLogException if the log has corruption other than a torn tail
   */
  static void repair(Path directory, long checkpointIndex, long appliedIndex) throws IOException {
    Path current = directory.resolve("current");
    if (!Files.isDirectory(current)) {
      return;
    }
    List<Path> open;
    try (Stream<Path> files = Files.list(current)) {
      open = files.filter(file -> OPEN_FILE.matcher(name(file)).matches()).sorted().toList();
    }
    if (open.size() > 1) {
      throw new CorruptRaftLogException(
          open.getFirst(), 0, "a Raft log can have only one in-progress file, but found " + open);
    }
    for (Path file : open) {
      repairFile(file, firstIndex(file), checkpointIndex, appliedIndex);
    }
  }

  private static void repairFile(
      Path file, long firstIndex, long checkpointIndex, long appliedIndex) throws IOException {
    long truncateAt;
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (channel.size() == 0) {
        return;
      }
      // Every entry found from now on counts as durable, and Ratis does not fsync existing data.
      // But the process may have been killed before its fsync, and after a failed fsync the page
      // cache holds data that is not on disk. So fsync, and reread from the disk.
      force(channel);
      CachedEntries.evictPages(file.toFile(), channel.size());
      try (Arena arena = Arena.ofConfined()) {
        truncateAt = findTornTail(file, channel, arena, firstIndex, checkpointIndex, appliedIndex);
      }
      if (truncateAt < 0) {
        return;
      }
      LOG.warn(
          "truncating the torn tail of {}: {} bytes from position {}, none of which were applied",
          file,
          channel.size() - truncateAt,
          truncateAt);
      channel.truncate(truncateAt);
      channel.force(true);
    }
  }

  /**
   * Retries once, because the kernel reports an earlier write error to the next fsync. The scan
   * then shows what reached the disk.
   */
  private static void force(FileChannel channel) throws IOException {
    try {
      channel.force(true);
    } catch (IOException e) {
      LOG.warn("an earlier write to the Raft log failed to reach the disk: {}", e.toString());
      channel.force(true);
    }
  }

  /** Returns the byte position at which to truncate, or -1 if the file is intact. */
  private static long findTornTail(
      Path file,
      FileChannel channel,
      Arena arena,
      long firstIndex,
      long checkpointIndex,
      long appliedIndex)
      throws IOException {
    RaftLogScan scan = RaftLogScan.of(channel, arena, firstIndex);
    if (scan.endsCleanly()) {
      return -1;
    }
    long needed = Math.max(checkpointIndex, appliedIndex);
    if (appliedIndex < 0 || scan.lastIndex() < needed) { // Otherwise later records do not matter.
      int next = scan.nextIntactRecord();
      if (next >= 0) {
        throw new CorruptRaftLogException(
            file, scan.end(), "a complete record follows at position " + next);
      }
    }
    if (scan.lastIndex() < needed) {
      throw new CorruptRaftLogException(
          file,
          scan.end(),
          "its last complete record is index "
              + scan.lastIndex()
              + ", but index "
              + needed
              + " was applied");
    }
    return scan.end();
  }

  private static long firstIndex(Path file) {
    Matcher matcher = OPEN_FILE.matcher(name(file));
    if (!matcher.matches()) {
      throw new IllegalArgumentException("expected log_inprogress_<index>, was " + file);
    }
    return Long.parseLong(matcher.group(1));
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }
}
