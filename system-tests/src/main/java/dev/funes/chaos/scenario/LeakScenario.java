package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.cluster.NodeCommand;
import dev.funes.chaos.fault.PartitionFault;
import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.workload.OptionalWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The scenario that finds leaks of native memory. A restart would free what has leaked, so its
 * faults only change leaders and break connections.
 */
final class LeakScenario {
  static final String NAME = "leaks";
  static final Duration DURATION = Duration.ofMinutes(30);

  /**
   * Together they use RocksDB's tables, rewrite and map segments, and fill each listener's pools.
   */
  static final Set<OptionalWorkload> WORKLOADS =
      Set.of(
          OptionalWorkload.COMPACTION,
          OptionalWorkload.TRANSACTIONS,
          OptionalWorkload.QUEUES,
          OptionalWorkload.MQTT,
          OptionalWorkload.SQS);

  /**
   * A sample subtracts the committed heap from the resident memory, which is exact only if all of
   * the heap is resident. It takes the share of the JIT compilers from native memory tracking.
   */
  private static final String MEASURABLE_MEMORY =
      "-Xms" + NodeCommand.HEAP_MIB + "m -XX:+AlwaysPreTouch -XX:NativeMemoryTracking=summary";

  private LeakScenario() {}

  static Scenario create() {
    return new Scenario(
        NAME,
        "30 minutes without a restart, in which native memory must not grow",
        List.of(
            FaultCatalog.PAUSE,
            new PartitionFault(PartitionFault.Cut.SYMMETRIC),
            new PartitionFault(PartitionFault.Cut.ISOLATED)),
        false,
        Integer.MAX_VALUE,
        8_000,
        60_000,
        CheckLimits.DEFAULTS.comparingMalloc(),
        ScenarioLoads.TINY_RETENTION,
        LeakScenario::configure);
  }

  /** At this scenario's low rates, longer Raft logs would still grow in C13's first window. */
  private static ClusterOptions configure(ClusterOptions options) {
    return ScenarioOptions.withLargeDisks(options)
        .withSetting("raft-log-keep-bytes", Integer.toString(8 << 20))
        .withJavaOptions(MEASURABLE_MEMORY);
  }
}
