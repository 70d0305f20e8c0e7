package dev.funes.chaos.scenario;

import static dev.funes.chaos.fault.OverlapChoice.Effect.CLOCK;
import static dev.funes.chaos.fault.OverlapChoice.Effect.CLOCK_AND_PROCESS;
import static dev.funes.chaos.fault.OverlapChoice.Effect.DISK;
import static dev.funes.chaos.fault.OverlapChoice.Effect.NETWORK;
import static dev.funes.chaos.fault.OverlapChoice.Effect.PROCESS;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.CrashInCatchUp;
import dev.funes.chaos.fault.CrashInRecovery;
import dev.funes.chaos.fault.Fault;
import dev.funes.chaos.fault.Overlap;
import dev.funes.chaos.fault.OverlapChoice;
import dev.funes.chaos.fault.PacketLoss;
import dev.funes.chaos.fault.PartitionFault;
import dev.funes.chaos.fault.SlowLink;
import dev.funes.chaos.fault.UpgradeStep;
import dev.funes.chaos.fault.WallClocks;
import java.util.List;
import java.util.stream.Stream;

/** The scenarios in which two or three faults are active at once. */
final class OverlapScenarios {
  static final String OVERLAP = "overlap";
  static final String UPGRADE = "overlap-upgrade";
  static final String SHORT = "overlap-short";

  private static final int ALL = Integer.MAX_VALUE;
  private static final long HOLD_MILLIS_MAX = 25_000;
  private static final long GAP_MILLIS_MAX = 4_000;

  private static final OverlapChoice RECOVERY =
      OverlapChoice.of(new CrashInRecovery("crash-in-recovery"), PROCESS, 1);

  private static final OverlapChoice PARTITION =
      new OverlapChoice(
          Stream.of(PartitionFault.Cut.values())
              .filter(cut -> cut != PartitionFault.Cut.FLAPPING)
              .<Fault>map(PartitionFault::new)
              .toList(),
          NETWORK,
          1);

  private static final OverlapChoice PORT =
      new OverlapChoice(FaultCatalog.BLOCKED_PORTS, NETWORK, 1);

  private static final List<OverlapChoice> CRASHES_AND_PARTITIONS =
      List.of(
          OverlapChoice.of(FaultCatalog.KILL_ONE, PROCESS, 1),
          OverlapChoice.of(FaultCatalog.POWER_ONE, PROCESS, 1),
          new OverlapChoice(List.of(FaultCatalog.KILL_ALL, FaultCatalog.POWER_ALL), PROCESS, ALL),
          OverlapChoice.of(FaultCatalog.PAUSE, PROCESS, 1),
          RECOVERY,
          RECOVERY,
          OverlapChoice.of(new CrashInCatchUp(false), PROCESS, 1),
          OverlapChoice.of(new CrashInCatchUp(true), PROCESS, 1),
          OverlapChoice.of(FaultCatalog.FULL_ONE, DISK, 1),
          PARTITION,
          PARTITION,
          OverlapChoice.of(new PacketLoss("packet-loss"), NETWORK, ALL),
          OverlapChoice.of(new SlowLink("slow-link"), NETWORK, 1));

  private static final List<OverlapChoice> CLOCKS_AND_PORTS =
      List.of(
          OverlapChoice.of(FaultCatalog.CLOCK_ONE, CLOCK, 1),
          OverlapChoice.of(FaultCatalog.CLOCK_TWO, CLOCK, 2),
          OverlapChoice.of(FaultCatalog.CLOCK_ALL, CLOCK, ALL),
          OverlapChoice.of(FaultCatalog.CLOCK_RESTART, CLOCK_AND_PROCESS, 1),
          PORT,
          PORT,
          OverlapChoice.of(FaultCatalog.MTU, NETWORK, 1));

  private static final Overlap ANY_FAULTS =
      new Overlap(
          OVERLAP,
          Stream.concat(CRASHES_AND_PARTITIONS.stream(), CLOCKS_AND_PORTS.stream()).toList());

  private OverlapScenarios() {}

  static Scenario overlap() {
    return Scenarios.scenario(
            OVERLAP,
            "two or three random faults at once, including crashes during recovery and catch-up",
            20,
            HOLD_MILLIS_MAX,
            GAP_MILLIS_MAX,
            List.of(ANY_FAULTS),
            OverlapScenarios::configure)
        .withLoad(ScenarioLoads.OVERLAPPING);
  }

  static Scenario shortRun() {
    return new Scenario(
        SHORT,
        "one overlap, with limits for a shared machine; runs in CI",
        List.of(ANY_FAULTS),
        false,
        1,
        HOLD_MILLIS_MAX,
        GAP_MILLIS_MAX,
        Scenarios.SLOW_MACHINE,
        ScenarioLoads.OVERLAPPING,
        OverlapScenarios::configure);
  }

  static Scenario upgrade() {
    Fault step = new UpgradeStep(ANY_FAULTS);
    List<Fault> faults =
        List.of(
            step,
            ANY_FAULTS,
            step,
            ANY_FAULTS,
            step,
            step,
            ANY_FAULTS,
            ANY_FAULTS,
            ANY_FAULTS,
            ANY_FAULTS);
    return new Scenario(
        UPGRADE,
        "overlapping faults during and after a rolling upgrade from the release in --from",
        faults,
        true,
        faults.size(),
        HOLD_MILLIS_MAX,
        GAP_MILLIS_MAX,
        Scenarios.LIMITS,
        ScenarioLoads.OVERLAPPING,
        OverlapScenarios::configure);
  }

  private static ClusterOptions configure(ClusterOptions options) {
    return ScenarioOptions.withLargeDisks(options)
        .withSetting("raft-log-keep-millis", "1")
        .with(ClusterOptions.Feature.ENTRIES)
        .withEnvironment(WallClocks.environment());
  }
}
