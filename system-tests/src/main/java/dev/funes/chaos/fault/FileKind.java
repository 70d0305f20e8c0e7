package dev.funes.chaos.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of files in a node's data directory, recognized by path. */
public enum FileKind {
  /**
   * Record batches. Not of compacted or tiered topics, whose files are gone before a node reads
   * them.
   */
  SEGMENT("groups/\\d+/partitions/(?![^/]*-(?:compacted|tiered)-)[^/]+/\\d+\\.log"),
  /** A segment's index, which can be rebuilt. */
  INDEX("groups/\\d+/partitions/(?![^/]*-(?:compacted|tiered)-)[^/]+/\\d+\\.index"),
  /** A closed Raft log file. */
  RAFT_LOG("raft/[0-9a-f-]+/current/log_\\d+-\\d+"),
  /** The open Raft log file. */
  RAFT_LOG_END("raft/[0-9a-f-]+/current/log_inprogress_\\d+"),
  /** Term and vote. */
  RAFT_META("raft/[0-9a-f-]+/current/raft-meta"),
  /** The applied index of a Raft log. */
  APPLIED_MARK("raft/[0-9a-f-]+/applied"),
  /** The membership of a Raft group. */
  RAFT_CONFIGURATION("raft/[0-9a-f-]+/current/raft-meta\\.conf"),
  /** A checkpoint's manifest. */
  MANIFEST("groups/\\d+/checkpoints/\\d+/manifest"),
  /** A table of RocksDB, in a checkpoint. */
  STATE_TABLE("groups/\\d+/checkpoints/\\d+/state/\\d+\\.sst"),
  /** RocksDB's own list of its files, in a checkpoint. */
  STATE_MANIFEST("groups/\\d+/checkpoints/\\d+/state/MANIFEST-\\d+"),
  /** A snapshot of the metadata. */
  METADATA_SNAPSHOT("groups/0/metadata"),
  /** Identifies the owner of the data directory or the Raft logs. */
  NODE_JSON("(raft/)?node\\.json(\\.copy)?");

  private static final Pattern CHECKPOINT = Pattern.compile("(groups/\\d+/checkpoints)/(\\d+)/.*");

  private static final Pattern COMPLETE = Pattern.compile("\\d+");

  private final Pattern path;

  FileKind(String path) {
    this.path = Pattern.compile(path);
  }

  /** Returns the hyphenated name. */
  String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Lists the non-empty files of this kind by name. Includes only each Raft group's newest
   * checkpoint, because a node reads no other.
   */
  List<Path> find(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> path.matcher(data.relativize(file).toString()).matches())
          .filter(file -> file.toFile().length() > 0)
          .filter(file -> !isOfOldCheckpoint(data, file))
          .sorted()
          .toList();
    } catch (UncheckedIOException e) {
      return List.of(); // the running node deleted a directory; the caller retries
    }
  }

  private static boolean isOfOldCheckpoint(Path data, Path file) {
    Matcher matcher = CHECKPOINT.matcher(data.relativize(file).toString());
    if (!matcher.matches()) {
      return false;
    }
    long index = Long.parseLong(matcher.group(2));
    try (Stream<Path> checkpoints = Files.list(data.resolve(matcher.group(1)))) {
      return checkpoints
          .filter(each -> Files.exists(each.resolve("manifest")))
          .map(each -> String.valueOf(each.getFileName()))
          .filter(name -> COMPLETE.matcher(name).matches()) // 12.tmp is not done yet
          .anyMatch(name -> Long.parseLong(name) > index);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
