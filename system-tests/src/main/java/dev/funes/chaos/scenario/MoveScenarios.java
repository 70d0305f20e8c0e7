package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.KILL_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_ONE;

import dev.funes.chaos.fault.AddNodes;
import dev.funes.chaos.fault.BalancePartitions;
import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.knownbad.KnownBad;
import java.util.List;
import java.util.function.UnaryOperator;

/** The scenarios in which partitions move between Raft groups. */
final class MoveScenarios {
  private MoveScenarios() {}

  static Scenario moves() {
    return new Scenario(
        "moves",
        "the partitions of all topics move continually while nodes are killed and lose power",
        List.of(KILL_ONE, KILL_ONE, KILL_ALL, POWER_ONE, POWER_ALL),
        false,
        10,
        0,
        10_000,
        CheckLimits.DEFAULTS,
        ScenarioLoads.MOVING,
        ScenarioOptions::withLargeDisks,
        true);
  }

  static Scenario spread() {
    return new Scenario(
        "spread",
        "the cluster grows from three nodes to six, and a topic of 12 partitions spreads over them",
        List.of(
            new AddNodes("add-nodes", 6),
            new BalancePartitions(ScenarioLoads.WIDE.topics().getFirst().name())),
        true,
        2,
        0,
        500,
        Scenarios.SLOW_MACHINE,
        ScenarioLoads.WIDE,
        UnaryOperator.identity());
  }

  /** The moves alone expose this build, so the fault only gives the run its length. */
  static Scenario withoutSeal() {
    return new Scenario(
        KnownBad.NO_SEAL.command(),
        KnownBad.NO_SEAL.text(),
        List.of(KILL_ONE),
        true,
        1,
        0,
        1_000,
        CheckLimits.DEFAULTS,
        ScenarioLoads.withoutKafka(ScenarioLoads.MOVING),
        UnaryOperator.identity(),
        true);
  }
}
