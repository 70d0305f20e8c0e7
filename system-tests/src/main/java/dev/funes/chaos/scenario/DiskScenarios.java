package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.CALLS;
import static dev.funes.chaos.scenario.FaultCatalog.FULL_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.FULL_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.LOW_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.READ_ONLY;
import static dev.funes.chaos.scenario.ScenarioOptions.withLargeDisks;
import static dev.funes.chaos.scenario.Scenarios.join;
import static dev.funes.chaos.scenario.Scenarios.scenario;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.DeviceErrors;
import dev.funes.chaos.fault.FailingCalls;
import dev.funes.chaos.fault.SlowDisk;
import java.util.List;
import java.util.function.UnaryOperator;

/** The scenarios in which disks fill up, fail or return wrong data. */
final class DiskScenarios {

  private DiskScenarios() {}

  static Scenario diskFull() {
    return scenario(
        "disk-full",
        "disks fill up almost or completely, and are then freed",
        8,
        12_000,
        6_000,
        List.of(LOW_ONE, FULL_ONE, FULL_ALL),
        UnaryOperator.identity());
  }

  static Scenario diskFault() {
    return scenario(
        "disk-fault",
        "writes, fsyncs and reads fail, and disks become slow or read-only",
        12,
        4_000,
        6_000,
        join(List.of(READ_ONLY), CALLS),
        options -> withLargeDisks(options).withEnvironment(FailingCalls.environment()));
  }

  static Scenario slowDisk() {
    return scenario(
        "slow-disk",
        "each fsync of one node takes from 300 ms to 20 s",
        6,
        15_000,
        6_000,
        List.of(new SlowDisk(300), new SlowDisk(2_000), new SlowDisk(20_000)),
        options -> withLargeDisks(options).withEnvironment(FailingCalls.environment()));
  }

  static Scenario deviceFault() {
    return scenario(
        "device-fault",
        "a node's block device fails every write",
        6,
        0,
        6_000,
        List.of(new DeviceErrors("device-write-fails")),
        options -> options.with(ClusterOptions.Feature.FAULTY_DEVICES));
  }

  static Scenario rot() {
    return scenario(
            "rot",
            "one file of any kind is corrupted on one node",
            15,
            0,
            6_000,
            FaultCatalog.corruptions(),
            ScenarioOptions::withLargeDisksAndShortRaftLogs)
        .withLoad(ScenarioLoads.BOUNDED_REPLICAS);
  }

  static Scenario oldCopy() {
    return scenario(
        "old-copy",
        "a segment or all state outside the Raft log is replaced by an older copy",
        8,
        8_000,
        4_000,
        FaultCatalog.oldCopies());
  }
}
