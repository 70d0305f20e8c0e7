package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.CLOCK;
import static dev.funes.chaos.scenario.ScenarioOptions.withLargeDisks;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.fault.ClockJump;
import java.util.List;

/** The scenarios in which wall clocks are wrong. */
final class ClockScenarios {

  private ClockScenarios() {}

  static Scenario clock() {
    return scenario(
        "clock",
        "a node's clock jumps by up to an hour",
        10,
        8_000,
        4_000,
        List.of(CLOCK),
        options -> withLargeDisks(options).withEnvironment(ClockJump.environment()));
  }
}
