package dev.funes.raft.storage;

import dev.funes.cluster.RaftGroupId;
import dev.funes.raft.CorruptRaftLogException;
import dev.funes.raft.GroupStateMachine;
import dev.funes.raft.RaftSettings;
import dev.funes.raft.TermIndexed;
import dev.funes.raft.ratis.AppliedMark;
import dev.funes.raft.ratis.RatisIds;
import java.io.IOException;
import java.io.StringReader;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.util.MetaChecksum;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which Ratis stores a Raft group's log, term, vote and configuration.
 *
 * <p>Ratis does not check that the files are complete. It treats a missing vote as never cast, and
 * a checksum mismatch fails the whole node. So this class validates everything first.
 */
public final class RaftGroupDirectory {

  private static final Pattern LOG_FILE =
      Pattern.compile("log_(?:(\\d+)-(\\d+)|inprogress_(\\d+))");
  private static final Pattern WITHOUT_CHECKSUM = Pattern.compile("\n(term|votedFor)=[^\n]*\n$");
  private static final String VOTE = "raft-meta";

  /**
   * Ratis' copy of the initial voters. A node supplies them at every start, and they may have
   * changed. Ratis would then refuse to start, or stand for election with the former voters.
   */
  private static final String INITIAL_VOTERS = "raft-meta.bootstrap";

  private final Path path;
  private final Path current;

  private RaftGroupDirectory(Path path) {
    this.path = path;
    this.current = path.resolve("current");
  }

  public static RaftGroupDirectory of(RaftSettings settings, String clusterId, RaftGroupId group) {
    return of(settings.directory(), clusterId, group);
  }

  /**
   * The directory of a Raft group.
   *
   * @param directory see {@link RaftSettings#directory}
   */
  public static RaftGroupDirectory of(Path directory, String clusterId, RaftGroupId group) {
    return new RaftGroupDirectory(directory.resolve(group.uuid(clusterId).toString()));
  }

  public Path path() {
    return path;
  }

  public boolean exists() {
    return Files.exists(path);
  }

  /**
   * Deletes obsolete files, truncates a torn tail, and rejects any state that a crash cannot
   * explain.
   *
   * @param checkpoint the state machine's checkpoint, or {@link TermIndexed#NONE}
   * @param copied true if the checkpoint came from another node. A log that ends before it is then
   *     deleted instead of being reported as corrupt
   * @return the last index in the log, or -1 if there is none
   */
  public long repair(TermIndexed checkpoint, boolean copied) throws IOException {
    long checkpointIndex = checkpoint.index();
    if (!Files.isDirectory(current)) {
      if (checkpointIndex >= 0 || AppliedMark.read(path, false) >= 0) {
        throw new CorruptRaftLogException(current, 0, "the Raft log is missing");
      }
      return -1;
    }
    Files.deleteIfExists(current.resolve(INITIAL_VOTERS));
    SortedMap<Long, Path> log = logFiles();
    if (copied) {
      CoveredRaftLog.drop(current, log, checkpoint);
    }
    long applied = AppliedMark.read(path, !log.isEmpty());
    boolean used =
        !log.isEmpty() || checkpointIndex >= 0 || applied >= 0 || Files.exists(votersFile());
    if (used || Files.exists(current.resolve(VOTE))) {
      requireVote();
    }
    if (Files.exists(votersFile())) { // else only the start of the log may list the voters
      requireVoters(used);
      OldRaftLog.drop(current, log, checkpointIndex);
    }
    RaftLogTail.repair(path, checkpointIndex, applied);
    long next = requireClosedFilesIntact(log);
    if (log.isEmpty() && used && !copied) {
      throw new CorruptRaftLogException(current, 0, "the Raft log is missing");
    }
    long needed = copied && applied <= checkpointIndex ? -1 : Math.max(checkpointIndex, applied);
    if (needed >= 0 && next <= needed) {
      throw new CorruptRaftLogException(
          log.isEmpty() ? current : log.sequencedValues().getLast(),
          0,
          "the Raft log ends before index " + needed + ", which was applied");
    }
    if (!log.isEmpty() && log.firstKey() > checkpointIndex + 1) {
      throw new CorruptRaftLogException(
          log.sequencedValues().getFirst(),
          0,
          "the Raft log begins after index " + (checkpointIndex + 1) + ", which is required");
    }
    if (log.isEmpty() || log.firstKey() > 0) {
      requireVoters(used);
    }
    return Math.max(next - 1, -1);
  }

  /** Receives the entries of a Raft log. The command is null in Raft's own entries. */
  @FunctionalInterface
  public interface EntryVisitor {
    void visit(TermIndexed at, @Nullable ByteBuffer command) throws IOException;
  }

  /** Reads the intact entries of a stopped replica in order, and changes nothing. */
  public void read(EntryVisitor visitor) throws IOException {
    if (!Files.isDirectory(current)) {
      return;
    }
    for (var each : logFiles().entrySet()) {
      RaftLogScan.of(ByteBuffer.wrap(Files.readAllBytes(each.getValue())), each.getKey())
          .forEach(visitor);
    }
  }

  /**
   * Applies the entries that continue a state's checkpoint, up to an index or the first missing
   * one, and returns where the state is then.
   */
  public TermIndexed replay(GroupStateMachine state, long lastIndex) throws IOException {
    TermIndexed[] last = {state.latestCheckpoint()};
    read((at, command) -> {
      if (at.index() == last[0].index() + 1
          && at.term() >= last[0].term()
          && at.index() <= lastIndex) {
        if (command == null) {
          state.advance(at.term(), at.index());
        } else {
          state.apply(at.term(), at.index(), command);
        }
        last[0] = at;
      }
    });
    return last[0];
  }

  /** An index up to which the log is known to be committed, or -1. */
  public long appliedIndex() throws IOException {
    return AppliedMark.read(path, false);
  }

  /** Validates the closed files. Returns the index after the last entry, or -1 without files. */
  private static long requireClosedFilesIntact(SortedMap<Long, Path> log) throws IOException {
    long expected = -1;
    for (var each : log.entrySet()) {
      Path file = each.getValue();
      if (expected >= 0 && each.getKey() != expected) {
        throw new CorruptRaftLogException(
            file,
            0,
            "the entries between index " + expected + " and the start of this file are missing");
      }
      Matcher name = matched(file);
      if (name.group(2) == null) {
        return RaftLogScan.last(file, each.getKey()).index() + 1;
      }
      long last = Long.parseLong(name.group(2));
      requireIntact(file, each.getKey(), last);
      expected = last + 1;
    }
    return expected;
  }

  private static void requireIntact(Path file, long first, long last) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        Arena arena = Arena.ofConfined()) {
      RaftLogScan scan = RaftLogScan.of(channel, arena, first);
      if (scan.lastIndex() != last || !scan.endsCleanly()) {
        throw new CorruptRaftLogException(
            file,
            scan.end(),
            "its last complete record is index "
                + scan.lastIndex()
                + ", but the file name ends at index "
                + last);
      }
    }
  }

  /** Validates the term and vote file, without which the node might vote twice in a term. */
  private void requireVote() throws IOException {
    Path file = current.resolve(VOTE);
    Properties properties = new Properties();
    try {
      byte[] bytes = Files.readAllBytes(file);
      // Ratis writes ASCII. Other bytes must be reported as corruption, not as an I/O error.
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      properties.load(new StringReader(text));
      if (Long.parseLong(properties.getProperty("term", "")) < 0) {
        throw new IllegalArgumentException("term is negative");
      }
      String votedFor = properties.getProperty("votedFor");
      if (votedFor == null) {
        throw new IllegalArgumentException("votedFor is missing");
      }
      if (!votedFor.isEmpty()) {
        RatisIds.node(votedFor);
      }
      // Files from versions without checksums end with a property.
      if (!MetaChecksum.matches(file, bytes) && !WITHOUT_CHECKSUM.matcher(text).find()) {
        throw new IllegalArgumentException("checksum mismatch");
      }
    } catch (NoSuchFileException e) {
      throw new CorruptRaftLogException(file, 0, "term and vote are missing");
    } catch (IllegalArgumentException e) {
      throw new CorruptRaftLogException(file, 0, "term and vote cannot be read: " + e.getMessage());
    }
  }

  /** Validates the configuration file. A purged log may no longer contain the configuration. */
  private void requireVoters(boolean used) throws IOException {
    if (!used) {
      return;
    }
    Path file = votersFile();
    int voters;
    try {
      byte[] bytes = Files.readAllBytes(file);
      LogEntryProto entry = LogEntryProto.parseFrom(bytes);
      voters = entry.getConfigurationEntry().getPeersCount();
      // Files from versions without checksums have no unknown fields.
      if (!MetaChecksum.matches(file, bytes) && !entry.getUnknownFields().asMap().isEmpty()) {
        throw new CorruptRaftLogException(file, 0, "the voter list does not match its checksum");
      }
    } catch (NoSuchFileException e) {
      throw new CorruptRaftLogException(file, 0, "the voter list is missing");
    } catch (InvalidProtocolBufferException e) {
      throw new CorruptRaftLogException(
          file, 0, "the voter list cannot be read: " + e.getMessage());
    }
    if (voters == 0) {
      throw new CorruptRaftLogException(file, 0, "the voter list is empty");
    }
  }

  private Path votersFile() {
    return current.resolve("raft-meta.conf");
  }

  /** Returns the log files by their first Raft index. */
  private SortedMap<Long, Path> logFiles() throws IOException {
    List<Path> all;
    try (Stream<Path> files = Files.list(current)) {
      all = files.filter(file -> matcher(file).matches()).sorted().toList();
    }
    SortedMap<Long, Path> log = new TreeMap<>();
    for (Path file : all) {
      if (Files.size(file) == 0) {
        continue; // A crash preceded the first write. Ratis deletes the file.
      }
      Matcher name = matched(file);
      long first = Long.parseLong(name.group(1) != null ? name.group(1) : name.group(3));
      if (log.put(first, file) != null) {
        throw new CorruptRaftLogException(file, 0, "another file starts at the same index");
      }
    }
    return log;
  }

  private static Matcher matcher(Path file) {
    return LOG_FILE.matcher(String.valueOf(file.getFileName()));
  }

  private static Matcher matched(Path file) {
    Matcher matcher = matcher(file);
    if (!matcher.matches()) {
      throw new IllegalArgumentException("expected a file of a Raft log, was " + file);
    }
    return matcher;
  }
}
