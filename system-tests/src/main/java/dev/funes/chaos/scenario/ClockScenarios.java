package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.CLOCK;
import static dev.funes.chaos.scenario.ScenarioOptions.withLargeDisks;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.WallClocks;
import java.util.List;

/** The scenarios in which wall clocks are wrong. */
final class ClockScenarios {
  static final String WRONG_CLOCK = "wrong-clock";

  private ClockScenarios() {}

  static Scenario clock() {
    return scenario(
        "clock",
        "a node's clock jumps by up to an hour",
        10,
        8_000,
        4_000,
        List.of(CLOCK),
        ClockScenarios::configure);
  }

  static Scenario wrongClock() {
    return scenario(
            WRONG_CLOCK,
            "the clocks of one, two or all nodes are wrong by minutes to years",
            15,
            40_000,
            4_000,
            List.of(
                FaultCatalog.CLOCK_ONE,
                FaultCatalog.CLOCK_RESTART,
                FaultCatalog.CLOCK_RESTART,
                FaultCatalog.CLOCK_TWO,
                FaultCatalog.CLOCK_ALL),
            ClockScenarios::configure)
        .withLoad(ScenarioLoads.LIGHT);
  }

  private static ClusterOptions configure(ClusterOptions options) {
    return withLargeDisks(options).withEnvironment(WallClocks.environment());
  }
}
