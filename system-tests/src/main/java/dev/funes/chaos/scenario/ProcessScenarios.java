package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.KILL_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_TWO;
import static dev.funes.chaos.scenario.FaultCatalog.LONG_PAUSE;
import static dev.funes.chaos.scenario.FaultCatalog.PAUSE;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_PAUSES;
import static dev.funes.chaos.scenario.FaultCatalog.ROLLING;
import static dev.funes.chaos.scenario.FaultCatalog.SLOW_NODE;
import static dev.funes.chaos.scenario.ScenarioOptions.withLargeDisks;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.fault.FailingCalls;
import dev.funes.chaos.fault.FreezeFault;
import dev.funes.chaos.fault.PauseUntilCheckpoint;
import java.util.List;

/** The scenarios in which nodes are killed, paused or restarted. */
final class ProcessScenarios {

  private ProcessScenarios() {}

  static Scenario kill() {
    return scenario(
            "kill",
            "kill -9 of one, two or all nodes",
            20,
            0,
            6_000,
            List.of(KILL_ONE, KILL_ONE, KILL_ONE, KILL_ONE, KILL_TWO, KILL_ALL))
        .withLoad(ScenarioLoads.WITH_KAFKA);
  }

  static Scenario powerLoss() {
    return scenario(
            "power-loss",
            "unsynced data is lost on one node, on all nodes, or on one while others are paused",
            15,
            0,
            6_000,
            List.of(POWER_ONE, POWER_ALL, POWER_PAUSES))
        .withLoad(ScenarioLoads.WITH_KAFKA);
  }

  static Scenario pause() {
    return scenario(
        "pause",
        "a node is paused for seconds or for over a minute, or is starved of CPU",
        10,
        20_000,
        6_000,
        List.of(PAUSE, PAUSE, PAUSE, SLOW_NODE, LONG_PAUSE),
        ScenarioOptions::withLargeDisksAndShortRaftLogs);
  }

  static Scenario catchUp() {
    return scenario(
            "catch-up",
            "a follower is repeatedly paused until it needs a checkpoint",
            8,
            0,
            1_000,
            List.of(
                new PauseUntilCheckpoint(
                    "pause-until-checkpoint", ScenarioLoads.MOSTLY_BULK.bulk().topic())),
            ScenarioOptions::purgingAtOnce)
        .withLoad(ScenarioLoads.MOSTLY_BULK);
  }

  static Scenario large() {
    return scenario(
            "large",
            "kills, power loss and catch-up from a checkpoint with records of up to 16 MiB",
            12,
            0,
            6_000,
            List.of(
                KILL_ONE,
                KILL_ALL,
                POWER_ONE,
                POWER_ALL,
                new PauseUntilCheckpoint(
                    "pause-until-checkpoint", ScenarioLoads.LARGE_RECORDS.bulk().topic())),
            ScenarioOptions::purgingAtOnce)
        .withLoad(ScenarioLoads.LARGE_RECORDS);
  }

  static Scenario rollingRestart() {
    return scenario(
        "rolling-restart",
        "the nodes are restarted cleanly, one at a time",
        3,
        0,
        6_000,
        List.of(ROLLING));
  }

  static Scenario freeze() {
    return scenario(
            "freeze",
            "the nodes are paused in turn as soon as the cluster is healthy, under bulk load on slow disks",
            9,
            20_000,
            0,
            List.of(new FreezeFault(1), new FreezeFault(2), new FreezeFault(3)),
            options ->
                withLargeDisks(options)
                    .withSetting("raft-log-keep-millis", "1")
                    .withSetting("checkpoint-bytes", Integer.toString(16 << 20))
                    .withEnvironment(FailingCalls.environment()))
        .withLoad(ScenarioLoads.BULK_EVERYWHERE);
  }
}
