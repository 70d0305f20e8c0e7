package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ImageDisk;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Fills file systems temporarily.
 *
 * @param nodes how many at once; {@link Integer#MAX_VALUE} for all
 * @param leftMib the space left free: zero, or less than the nodes' reserve
 */
public record DiskFull(String name, int nodes, int leftMib) implements Fault {
  /** Allows for files that the node purges while the disk is full. */
  private static final long SLACK_BYTES = 48L << 20;

  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.images(cluster);
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    List<ChaosNode> running = context.shuffled();
    List<ChaosNode> victims = running.subList(0, Math.min(nodes, running.size()));
    // One nearly full disk blocks all writes.
    context.begin(name, victims, FaultImpact.MAJORITY);
    long free = 0;
    long millis;
    try {
      for (ChaosNode victim : victims) {
        disk(victim).fill((long) leftMib << 20);
        free = Math.max(free, disk(victim).freeBytes());
      }
      millis = context.hold();
    } finally {
      for (ChaosNode victim : victims) {
        disk(victim).unfill();
      }
    }
    if (free > ((long) leftMib << 20) + SLACK_BYTES) {
      throw new NoEvidenceException(free + " bytes were still free");
    }
    return new FaultEvidence("%d KiB were free for %d ms".formatted(free >> 10, millis));
  }

  private static ImageDisk disk(ChaosNode node) {
    return (ImageDisk) node.disk();
  }
}
