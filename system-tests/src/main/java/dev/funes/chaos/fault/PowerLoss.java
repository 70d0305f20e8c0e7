package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ImageDisk;
import dev.funes.chaos.cluster.Shell;
import dev.funes.chaos.history.FaultImpact;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Discards the nodes' unsynced data: shuts down their file systems, kills the processes, and
 * remounts the disk images.
 *
 * @param nodes how many at once; {@link Integer#MAX_VALUE} for all
 * @param pauses whether the other nodes are paused in turn meanwhile
 */
public record PowerLoss(String name, int nodes, boolean pauses) implements Fault {
  @Override
  public Optional<String> unsupportedReason(ChaosCluster cluster) {
    return FaultPrerequisites.images(cluster);
  }

  @Override
  public FaultEvidence inject(FaultContext context) throws IOException {
    List<ChaosNode> running = context.shuffled();
    List<ChaosNode> victims = running.subList(0, Math.min(nodes, running.size()));
    List<ChaosNode> others = running.subList(victims.size(), running.size());
    boolean majorityLost = pauses || 2 * victims.size() >= running.size();
    context.begin(name, victims, majorityLost ? FaultImpact.MAJORITY : FaultImpact.MINORITY);

    List<PowerLossCanary> canaries = new ArrayList<>();
    List<Map<String, Long>> terms = new ArrayList<>();
    for (ChaosNode victim : victims) {
      canaries.add(PowerLossCanary.place(disk(victim).mount()));
      terms.add(RaftTerms.settled(victim.disk().data()));
    }
    if (pauses) {
      pauseBriefly(context, others.getFirst());
    }
    // Power all off first, so that no node keeps writing while another is down.
    for (int i = 0; i < victims.size(); i++) {
      canaries.get(i).writeUnsynced();
      disk(victims.get(i)).powerOff();
    }
    for (ChaosNode victim : victims) {
      victim.killAndHold();
    }
    for (ChaosNode victim : victims) {
      disk(victim).powerOn();
    }
    for (int i = 0; i < victims.size(); i++) {
      RaftTerms.compare(context, victims.get(i), terms.get(i));
      victims.get(i).expectNoExit();
      victims.get(i).start();
    }
    for (PowerLossCanary canary : canaries) {
      canary.verify();
    }
    if (pauses) {
      for (ChaosNode other : others) {
        pauseBriefly(context, other);
      }
    }
    return new FaultEvidence(
        "%d file systems lost their unsynced data and kept their fsynced data; %d terms compared"
            .formatted(victims.size(), terms.stream().mapToInt(Map::size).sum()));
  }

  private static void pauseBriefly(FaultContext context, ChaosNode node) throws IOException {
    long millis = context.random().nextLong(200, 2_500);
    context.say("node " + node.id() + " is paused for " + millis + " ms");
    node.signal("STOP");
    try {
      Shell.pause(millis);
    } finally {
      node.signal("CONT");
    }
  }

  private static ImageDisk disk(ChaosNode node) {
    return (ImageDisk) node.disk();
  }
}
