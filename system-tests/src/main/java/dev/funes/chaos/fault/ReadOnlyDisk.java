package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ImageDisk;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Makes a running node's file system read-only, as the kernel does after a device error. The node
 * must exit. The file system is repaired while it is down.
 */
public record ReadOnlyDisk(String name) implements Fault {
  private static final long EXIT_MILLIS_MAX = 30_000;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.images(cluster);
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.shuffled().getFirst();
    ImageDisk disk = (ImageDisk) victim.disk();
    context.begin(name, List.of(victim), FaultImpact.MINORITY);
    int exits = victim.exits().size();
    String rejection;
    long millis;
    try {
      disk.turnReadOnly();
      rejection = rejection(disk.mount());
      millis = awaitExit(context, victim, exits);
    } finally {
      victim.killAndHold();
      disk.repair();
      victim.start();
    }
    if (rejection.isEmpty()) {
      throw new NoEvidenceException("the file system still accepts new files");
    }
    return new FaultEvidence(
        "creating a file failed (" + rejection + "); the node exited after " + millis + " ms");
  }

  private static String rejection(Path mount) {
    try {
      Files.writeString(mount.resolve("probe"), "?");
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /** Waits for the node to exit, and records a violation on timeout. */
  private static long awaitExit(FaultContext context, ChaosNode victim, int exits)
      throws IOException {
    long begin = System.nanoTime();
    long millis = 0;
    while (victim.exits().size() == exits) {
      if (millis > EXIT_MILLIS_MAX) {
        context
            .history()
            .mark("red", "node %d kept running on a read-only disk".formatted(victim.id()));
        break;
      }
      Shell.pause(50);
      millis = (System.nanoTime() - begin) / 1_000_000;
    }
    return millis;
  }
}
