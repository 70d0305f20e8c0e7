package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Rolls a node's files back to an older copy. The node is killed for the copy, runs for a while,
 * and is killed again for the rollback. It must recover unaided, by detecting the rollback or
 * replaying its Raft log.
 *
 * <p>The Raft log and {@code raft-meta} are untouched, because no guarantee covers a voter that
 * loses them silently.
 */
public record OldCopy(What what) implements Fault {
  private static final long AGE_MILLIS_MIN = 8_000;

  /** The files to roll back. */
  public enum What {
    /** One segment. */
    SEGMENT(FileKind.SEGMENT),
    /** All Raft group state except the Raft logs, including indexes and metadata. */
    STATE(null);

    private final @Nullable FileKind kind;

    What(@Nullable FileKind kind) {
      this.kind = kind;
    }

    /** Lists the existing paths to copy, relative to the data directory. */
    private List<Path> paths(Path data) throws IOException {
      if (kind == null) {
        return Files.isDirectory(data.resolve("groups")) ? List.of(Path.of("groups")) : List.of();
      }
      List<Path> paths = new ArrayList<>();
      kind.find(data).forEach(file -> paths.add(data.relativize(file)));
      return paths;
    }
  }

  @Override
  public String name() {
    return "old-copy-" + what.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.nothing();
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode node = context.shuffled().getFirst();
    Path data = node.disk().data();
    Path copies = node.log().resolveSibling("copies");
    context.begin(name(), List.of(node), FaultImpact.MINORITY);
    node.killAndHold();
    List<Path> paths;
    try {
      paths = what.paths(data);
      if (paths.isEmpty()) {
        throw new NoEvidenceException("node " + node.id() + " has no files to copy");
      }
      for (Path path : paths) {
        copy(data.resolve(path), copies.resolve(path));
      }
    } finally {
      node.start();
    }
    long begin = System.nanoTime();
    context.cluster().awaitRecovered();
    Shell.pause(AGE_MILLIS_MIN + context.holdMillis());
    node.killAndHold();
    try {
      Path old = putBack(paths, data, copies, context);
      return new FaultEvidence(
          "on node %d, %s was replaced by a copy from %d s earlier"
              .formatted(node.id(), old, (System.nanoTime() - begin) / 1_000_000_000L));
    } finally {
      Shell.must("rm", "-rf", copies.toString());
      node.start();
    }
  }

  /** Restores one path that still exists and has changed. */
  private static Path putBack(List<Path> paths, Path data, Path copies, FaultContext context)
      throws IOException {
    List<Path> order = new ArrayList<>(paths);
    Collections.shuffle(order, new Random(context.random().nextLong()));
    for (Path path : order) {
      Path now = data.resolve(path);
      if (Files.exists(now)
          && !Shell.run("diff", "-rq", now + "", copies.resolve(path) + "").ok()) {
        Shell.must("rm", "-rf", now.toString());
        copy(copies.resolve(path), now);
        return path;
      }
    }
    throw new NoEvidenceException("no file has changed since the copy was made");
  }

  private static void copy(Path from, Path to) throws IOException {
    Path parent = to.getParent();
    if (parent != null) {
      Files.createDirectories(parent);
    }
    Shell.must("cp", "-a", from.toString(), to.toString());
  }
}
