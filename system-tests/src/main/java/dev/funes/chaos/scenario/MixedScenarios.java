package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.CLOCK;
import static dev.funes.chaos.scenario.FaultCatalog.CUTS;
import static dev.funes.chaos.scenario.FaultCatalog.FULL_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_TWO;
import static dev.funes.chaos.scenario.FaultCatalog.LINKS;
import static dev.funes.chaos.scenario.FaultCatalog.LOW_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.PAUSE;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_PAUSES;
import static dev.funes.chaos.scenario.FaultCatalog.READ_ONLY;
import static dev.funes.chaos.scenario.FaultCatalog.ROLLING;
import static dev.funes.chaos.scenario.FaultCatalog.SLOW_NODE;
import static dev.funes.chaos.scenario.Scenarios.LIMITS;
import static dev.funes.chaos.scenario.Scenarios.SLOW_MACHINE;
import static dev.funes.chaos.scenario.Scenarios.join;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.fault.CorruptionFault;
import dev.funes.chaos.fault.FileCorruption;
import dev.funes.chaos.fault.FileKind;
import dev.funes.chaos.history.CheckLimits;
import java.util.List;

/** The scenarios that inject several kinds of faults, one at a time. */
final class MixedScenarios {
  static final String OVERLOAD = "overload";

  private MixedScenarios() {}

  static Scenario mixed() {
    return scenario(
            "mixed",
            "a random mix of faults that three nodes survive without an operator",
            60,
            12_000,
            15_000,
            join(
                List.of(
                    KILL_ONE,
                    KILL_ALL,
                    POWER_ONE,
                    POWER_ALL,
                    POWER_PAUSES,
                    PAUSE,
                    SLOW_NODE,
                    CLOCK),
                List.of(LOW_ONE, FULL_ONE, READ_ONLY, ROLLING),
                CUTS,
                LINKS),
            ScenarioOptions::forLongRuns)
        .withLoad(ScenarioLoads.SHORT_RETENTION);
  }

  static Scenario shortRun() {
    return new Scenario(
        "short",
        "one of each of the most important faults; runs in CI",
        List.of(
            KILL_ONE,
            POWER_ALL,
            CUTS.getFirst(),
            FULL_ONE,
            new CorruptionFault(FileKind.SEGMENT, FileCorruption.FLIP)),
        true,
        5,
        3_000,
        500,
        SLOW_MACHINE,
        ScenarioLoads.LIGHT,
        options -> options.withSetting("checkpoint-millis", "2000"));
  }

  /** Writers may wait as long as on a slow machine. All other checks have their normal limits. */
  static Scenario overload() {
    return new Scenario(
        OVERLOAD,
        "kills, power loss and partitions under all workloads at full load, which saturates two cores",
        join(List.of(KILL_ONE, KILL_TWO, KILL_ALL, POWER_ONE, POWER_ALL), CUTS),
        false,
        20,
        15_000,
        6_000,
        new CheckLimits(
            SLOW_MACHINE.quietGapMillis(),
            SLOW_MACHINE.faultGapMillis(),
            SLOW_MACHINE.recoveryMillis(),
            LIMITS.growthPercent(),
            SLOW_MACHINE.healSeconds()),
        ScenarioLoads.WITH_KAFKA,
        ScenarioOptions::withLargeDisksAndShortRaftLogs);
  }
}
