package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.RaftLogFiles;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts one file of a stopped node. The node must detect this at startup, on a read or in a
 * scrub, report it, and repair itself.
 */
public record CorruptionFault(FileKind kind, FileCorruption corruption) implements Fault {
  private static final int NOTICE_SECONDS_MAX = 45;

  /** A node scrubs all segments and indexes a minute after it starts. */
  private static final int SCRUB_SECONDS_MAX = 300;

  private static final String SCRUBBED = "scrub finished: ";
  private static final int KILLS_MAX = 5;
  private static final long YOUNG_MILLIS = 5_000;

  /** Matches any log line that reports corruption. */
  private static final Pattern REPORT =
      Pattern.compile(
          "(?im)^(?!.*scrub (started|finished: 0)|.*startup cache).*\\b(damage\\w*|corrupt\\w*|rebuil\\w*|quarantin\\w*|set aside|rejoin\\w*|checksum|repair\\w*"
              + "|not whole|is missing|made again|truncating the torn tail)\\b.*$");

  private static final Pattern REBUILT_INDEX =
      Pattern.compile("rebuilding the missing or corrupt index of .*(/partitions/[^/]+/)");

  @Override
  public String name() {
    return "rot-" + kind.text() + "-" + corruption.text();
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode node = choose(context);
    context.begin(name(), List.of(node), FaultImpact.MINORITY);
    killWithFile(node, context);
    long logged = node.logPosition();
    String id = "rot-" + context.random().nextInt(1_000_000);
    Path file;
    String where;
    String done;
    boolean needed;
    byte[] before;
    byte[] after;
    try {
      List<Path> files = candidates(node);
      // One of the older ones, which a checkpoint covers.
      file = files.get(context.random().nextInt((files.size() + 1) / 2));
      where = "node " + node.id() + " " + node.disk().data().relativize(file);
      needed = !beginsWithTheFirstEntry(raftLogBeside(node.disk().data(), file, context));
      before = content(file);
      done = corruption.inject(file, context.random());
      after = content(file);
      context.history().mark("rot", id + " " + where + ": " + done);
    } finally {
      node.start();
    }
    if (Arrays.equals(before, after)) {
      throw new NoEvidenceException(where + " is unchanged");
    }
    String report = awaitReport(node, logged, file, before);
    if (report.isEmpty() && !needed && corruption == FileCorruption.DELETE) {
      report = "nothing; the file was not needed because the Raft log starts at the first entry";
    }
    if (!report.isEmpty()) {
      context.history().mark("detected", id + " " + report);
    }
    context.say("  the node reports: " + (report.isEmpty() ? "nothing" : report));
    return new FaultEvidence(where + ": " + done + "; the content changed");
  }

  /**
   * Lists the files that may be corrupted. The first file of a Raft log is never deleted, because
   * that looks like a normal purge. A newly created last file is also excluded, because the loss of
   * the last second's entries is not detected.
   */
  private List<Path> candidates(ChaosNode node) throws IOException {
    List<Path> files = new ArrayList<>(kind.find(node.disk().data()));
    if (kind == FileKind.RAFT_LOG_END) {
      files.removeIf(CorruptionFault::isYoung);
    }
    if (kind == FileKind.SEGMENT || kind == FileKind.INDEX) {
      List<Path> all = List.copyOf(files);
      files.removeIf(file -> expiresSoon(file, all));
    }
    if (kind != FileKind.RAFT_LOG || corruption != FileCorruption.DELETE) {
      return List.copyOf(files);
    }
    return files.stream()
        .filter(file ->
            files.stream()
                .anyMatch(other ->
                    Objects.equals(other.getParent(), file.getParent())
                        && firstEntry(other) < firstEntry(file)))
        .toList();
  }

  /**
   * Returns whether a file is in its partition's first third, which retention may delete unread.
   */
  private static boolean expiresSoon(Path file, List<Path> all) {
    List<Path> ofPartition =
        all.stream().filter(other -> Objects.equals(other.getParent(), file.getParent())).toList();
    return 3 * ofPartition.indexOf(file) < ofPartition.size() - 2;
  }

  private static boolean isYoung(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return System.currentTimeMillis() - attributes.creationTime().toMillis() < YOUNG_MILLIS;
    } catch (IOException e) {
      return true; // It has just been renamed.
    }
  }

  /** Parses FIRST from {@code log_FIRST-LAST}. */
  private static long firstEntry(Path file) {
    String name = String.valueOf(file.getFileName());
    return Long.parseLong(name.substring("log_".length(), name.indexOf('-')));
  }

  /** A running node that has a file of this kind. */
  private ChaosNode choose(FaultContext context) throws IOException {
    for (int attempt = 0; attempt < 60; attempt++) {
      for (ChaosNode node : context.shuffled()) {
        if (!candidates(node).isEmpty()) {
          return node;
        }
      }
      Shell.pause(1_000);
    }
    throw new NoEvidenceException("no node has a file of kind " + kind.text());
  }

  /** Kills the node while it has a file of this kind. Many files are short-lived. */
  private void killWithFile(ChaosNode node, FaultContext context) throws IOException {
    for (int attempt = 0; attempt < KILLS_MAX; attempt++) {
      node.killAndHold();
      if (!candidates(node).isEmpty()) {
        return;
      }
      node.start();
      context.cluster().awaitRecovered();
    }
    throw new NoEvidenceException(
        "node %d was killed %d times and never had a file of kind %s"
            .formatted(node.id(), KILLS_MAX, kind.text()));
  }

  private String awaitReport(ChaosNode node, long from, Path file, byte[] before)
      throws IOException {
    boolean scrubbed = kind == FileKind.SEGMENT || kind == FileKind.INDEX;
    int seconds = scrubbed ? SCRUB_SECONDS_MAX : NOTICE_SECONDS_MAX;
    for (int i = 0; i < seconds * 2; i++) {
      String newOutput = node.logSince(from);
      Optional<String> report = findReport(newOutput, file);
      if (report.isPresent()) {
        return report.get();
      }
      if (isDropped(file, newOutput)) {
        return "nothing; it did not need the file and deleted it";
      }
      if (isRewritten(file, before)) {
        return "nothing; it ignored the file and rewrote it";
      }
      if (scrubbed && newOutput.contains(SCRUBBED)) {
        return "";
      }
      Shell.pause(500);
    }
    return "";
  }

  /** Ignores the indexes of other partitions, which an earlier power loss may have damaged. */
  static Optional<String> findReport(String output, Path file) {
    return REPORT
        .matcher(output)
        .results()
        .map(line -> line.group().strip())
        .filter(line ->
            REBUILT_INDEX
                .matcher(line)
                .results()
                .allMatch(index -> file.toString().contains(index.group(1))))
        .findFirst();
  }

  /** Returns the Raft log that, if complete, can rebuild the file; null if no log alone can. */
  private @Nullable Path raftLogBeside(Path data, Path file, FaultContext context) {
    return switch (kind) {
      case RAFT_CONFIGURATION -> file.getParent();
      case METADATA_SNAPSHOT -> RaftLogFiles.of(data, context.cluster().clusterId(), 0).directory();
      default -> null;
    };
  }

  private static boolean beginsWithTheFirstEntry(@Nullable Path raftLog) throws IOException {
    return raftLog != null && new RaftLogFiles(raftLog).firstStartIndex() == 0;
  }

  /** Startup deletes Raft log files that a checkpoint covers, regardless of their content. */
  private boolean isDropped(Path file, String newOutput) {
    String raftGroup = String.valueOf(file.getName(file.getNameCount() - 3));
    return kind == FileKind.RAFT_LOG
        && !Files.exists(file)
        && newOutput.contains("files of the Raft log in ")
        && newOutput.contains(raftGroup);
  }

  /** Replaying the Raft log overwrites all data after the checkpoint. */
  private boolean isRewritten(Path file, byte[] before) throws IOException {
    if (kind != FileKind.SEGMENT && kind != FileKind.INDEX) {
      return false;
    }
    byte[] now = content(file);
    return now.length >= before.length
        && Arrays.equals(now, 0, before.length, before, 0, before.length);
  }

  private static byte[] content(Path file) throws IOException {
    return Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
  }
}
