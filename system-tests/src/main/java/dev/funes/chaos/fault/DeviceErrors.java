package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.FaultyDevice;
import dev.funes.chaos.cluster.ImageDisk;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Fails every write to one node's block device. The kernel behaves as with a dying disk: one fsync
 * fails, and the next may succeed. The node must exit. The device and file system are repaired
 * while it is down.
 */
public record DeviceErrors(String name) implements Fault {
  private static final long EXIT_MILLIS_MAX = 60_000;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.faultyDevices(cluster);
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    ChaosNode victim = context.shuffled().getFirst();
    ImageDisk disk = (ImageDisk) victim.disk();
    FaultyDevice device = disk.device().orElseThrow();
    context.begin(name, List.of(victim), FaultImpact.MINORITY);
    int exits = victim.exits().size();
    long before = device.failed();
    long millis = -1;
    try {
      device.failWrites(true);
      millis = awaitExit(victim, exits);
      if (millis < 0) {
        context
            .history()
            .mark("red", "node %d kept running on a failing device".formatted(victim.id()));
      }
    } finally {
      victim.killAndHold();
      device.failWrites(false);
      disk.repair();
      victim.start();
    }
    long failed = device.failed() - before;
    if (failed == 0) {
      throw new NoEvidenceException("no write to the device failed");
    }
    return new FaultEvidence(
        "%d writes to the device failed; the node exited after %d ms".formatted(failed, millis));
  }

  /** Returns the milliseconds until the node exited, or -1 on timeout. */
  private static long awaitExit(ChaosNode victim, int exits) throws IOException {
    long begin = System.nanoTime();
    while (true) {
      long millis = (System.nanoTime() - begin) / 1_000_000;
      if (victim.exits().size() > exits) {
        return millis;
      }
      if (millis > EXIT_MILLIS_MAX) {
        return -1;
      }
      Shell.pause(20);
    }
  }
}
