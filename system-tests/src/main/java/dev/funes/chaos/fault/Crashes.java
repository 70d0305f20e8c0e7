package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.ImageDisk;
import java.io.IOException;
import java.util.Map;

/** Crashes a node and keeps it down. */
final class Crashes {
  private Crashes() {}

  /**
   * @param losesPower whether the node also loses its unsynced data
   */
  static void crash(FaultContext context, ChaosNode node, boolean losesPower) throws IOException {
    node.expectExit();
    if (losesPower && node.disk() instanceof ImageDisk disk) {
      PowerLossCanary canary = PowerLossCanary.place(disk.mount());
      Map<String, Long> terms = RaftTerms.settled(disk.data());
      canary.writeUnsynced();
      disk.powerOff();
      node.killAndHold();
      disk.powerOn();
      RaftTerms.compare(context, node, terms);
      canary.verify();
    } else {
      node.killAndHold();
    }
    node.expectNoExit();
  }

  static String describe(boolean losesPower) {
    return losesPower ? "lost power" : "was killed";
  }
}
