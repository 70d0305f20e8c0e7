package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.CUTS;
import static dev.funes.chaos.scenario.FaultCatalog.LINKS;
import static dev.funes.chaos.scenario.Scenarios.join;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.fault.PartitionFault;
import java.util.List;

/** The scenarios in which the network drops or delays packets. */
final class NetworkScenarios {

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
