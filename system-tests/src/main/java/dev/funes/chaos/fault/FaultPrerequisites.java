package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.BridgeNetwork;
import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ImageDisk;
import java.util.Optional;

/** Reasons why a fault cannot be injected here. */
final class FaultPrerequisites {
  private FaultPrerequisites() {}

  static Optional<String> nothing() {
    return Optional.empty();
  }

  static Optional<String> networks(ChaosCluster cluster) {
    return cluster.network() instanceof BridgeNetwork
        ? Optional.empty()
        : Optional.of("the nodes have no network namespaces " + cluster.machine().lacks());
  }

  static Optional<String> faultyDevices(ChaosCluster cluster) {
    boolean all =
        cluster.nodes().stream()
            .allMatch(node -> node.disk() instanceof ImageDisk disk && disk.device().isPresent());
    return all ? Optional.empty() : Optional.of("root, nbdkit, nbdfuse and /dev/fuse are required");
  }

  static Optional<String> images(ChaosCluster cluster) {
    return cluster.machine().images()
        ? Optional.empty()
        : Optional.of("the nodes have no disk images " + cluster.machine().lacks());
  }
}
