package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.CUTS;
import static dev.funes.chaos.scenario.FaultCatalog.LINKS;
import static dev.funes.chaos.scenario.Scenarios.join;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.PartitionFault;
import java.util.List;

/** The scenarios in which the network drops or delays packets. */
final class NetworkScenarios {
  static final String BLOCKED_PORT = "blocked-port";
  static final String MTU = "mtu";

  private NetworkScenarios() {}

  static Scenario partition() {
    return scenario(
            "partition",
            "network partitions, packet loss and slow links",
            15,
            15_000,
            6_000,
            join(CUTS, LINKS),
            ScenarioOptions::withLargeDisksAndShortRaftLogs)
        .withLoad(ScenarioLoads.WITH_KAFKA);
  }

  static Scenario blockedPort() {
    return scenario(
            BLOCKED_PORT,
            "ports between one node and its peers are blocked, or large packets are lost",
            FaultCatalog.BLOCKED_PORTS.size() + 1,
            30_000,
            4_000,
            join(FaultCatalog.BLOCKED_PORTS, List.of(FaultCatalog.MTU)),
            options ->
                ScenarioOptions.withLargeDisksAndShortRaftLogs(options)
                    .with(ClusterOptions.Feature.ENTRIES))
        .withLoad(ScenarioLoads.LIGHT);
  }

  static Scenario mtu() {
    return scenario(
            MTU,
            "packets of more than 1,400 bytes between one node and its peers are lost",
            3,
            30_000,
            4_000,
            List.of(FaultCatalog.MTU))
        .withLoad(ScenarioLoads.LIGHT);
  }

  static Scenario flapping() {
    return scenario(
        "flapping",
        "the link between one node and the others repeatedly fails and recovers",
        6,
        15_000,
        6_000,
        List.of(new PartitionFault(PartitionFault.Cut.FLAPPING)));
  }
}
