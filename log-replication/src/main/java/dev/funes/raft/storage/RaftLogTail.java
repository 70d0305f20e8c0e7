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
 * Cuts the torn tail that a crash may leave at the end of a Raft log, before Ratis reads it: Ratis
 * takes it for damage, and then no raft group of the node would start.
 *
 * <p>A record that is not whole and was not applied, in the file that was being written, is what a
 * crash leaves of one whose force had not returned, so that it was never acknowledged. Others may
 * be whole behind it, for several are forced at once and a disk writes them in any order. Where it
 * is not known what was applied, those are taken for a sign of damage to what may have been
 * acknowledged, which is refused; so is a tail that was applied. The files that are complete are
 * left for {@link RaftGroupDirectory}.
 */
final class RaftLogTail {

  private static final Logger LOG = LoggerFactory.getLogger(RaftLogTail.class);
  private static final Pattern OPEN_FILE = Pattern.compile("log_inprogress_(\\d+)");

  private RaftLogTail() {}

  /**
   * Makes the log of one raft group readable.
   *
   * @param directory of the raft group; need not be there
   * @param checkpointIndex Raft index that must not be cut off; -1 when there is none
   * @param appliedIndex the last that was applied, by the {@link dev.funes.raft.ratis.AppliedMark};
   *     -1 when that is not known
   * @throws CorruptRaftLogException when there is damage that is no torn tail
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
    long cutAt;
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      if (channel.size() == 0) {
        return;
      }
      // From here on all that is found counts as acknowledged, and Ratis forces nothing that was
      // there before. But a killed process may not have come to it; and what a force has failed for
      // is still in memory and not on the disk.
      force(channel);
      CachedEntries.forgetPages(file.toFile(), channel.size());
      try (Arena arena = Arena.ofConfined()) {
        cutAt = corruption(file, channel, arena, firstIndex, checkpointIndex, appliedIndex);
      }
      if (cutAt < 0) {
        return;
      }
      LOG.warn(
          "truncating the torn tail of {}: {} bytes from position {}, none of which were applied",
          file,
          channel.size() - cutAt,
          cutAt);
      channel.truncate(cutAt);
      channel.force(true);
    }
  }

  /** An error of before is told once, to the first who asks; what counts is what is there now. */
  private static void force(FileChannel channel) throws IOException {
    try {
      channel.force(true);
    } catch (IOException e) {
      LOG.warn("an earlier write to the Raft log failed to reach the disk: {}", e.toString());
      channel.force(true);
    }
  }

  /** Byte position at which to cut; -1 when the file is sound. */
  private static long corruption(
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
    if (appliedIndex < 0 || scan.lastIndex() < needed) { // Else there is no need to look on.
      int behind = scan.wholeRecordBehind();
      if (behind >= 0) {
        throw new CorruptRaftLogException(
            file, scan.end(), "a complete record follows at position " + behind);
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
