package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.CLOCK;
import static dev.funes.chaos.scenario.ScenarioOptions.withLargeDisks;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.ClockErrors;
import dev.funes.chaos.fault.WallClocks;
import dev.funes.chaos.fault.WrongClock;
import dev.funes.chaos.fault.WrongClockRestart;
import java.util.List;

/** The scenarios in which wall clocks are wrong. */
final class ClockScenarios {
  static final String WRONG_CLOCK = "wrong-clock";
  static final String CLOCK_AHEAD = "clock-ahead";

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

  /** Each node leads a Raft group, so any node that trusts such a clock deletes records. */
  static Scenario clockAhead() {
    return scenario(
            CLOCK_AHEAD,
            "one node's clock jumps years ahead, or is years ahead when the node starts",
            2,
            40_000,
            1_000,
            List.of(
                new WrongClock(WrongClock.Nodes.ONE, ClockErrors.YEARS_AHEAD),
                new WrongClockRestart(ClockErrors.YEARS_AHEAD)),
            ClockScenarios::configure)
        .withLoad(ScenarioLoads.LIGHT);
  }

  private static ClusterOptions configure(ClusterOptions options) {
    return withLargeDisks(options).withEnvironment(WallClocks.environment());
  }
}
