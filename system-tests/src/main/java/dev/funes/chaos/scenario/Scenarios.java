package dev.funes.chaos.scenario;

import static dev.funes.chaos.scenario.FaultCatalog.CALLS;
import static dev.funes.chaos.scenario.FaultCatalog.CLOCK;
import static dev.funes.chaos.scenario.FaultCatalog.CUTS;
import static dev.funes.chaos.scenario.FaultCatalog.FULL_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.FULL_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.KILL_TWO;
import static dev.funes.chaos.scenario.FaultCatalog.LINKS;
import static dev.funes.chaos.scenario.FaultCatalog.LONG_PAUSE;
import static dev.funes.chaos.scenario.FaultCatalog.LOW_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.PAUSE;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_ALL;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_ONE;
import static dev.funes.chaos.scenario.FaultCatalog.POWER_PAUSES;
import static dev.funes.chaos.scenario.FaultCatalog.READ_ONLY;
import static dev.funes.chaos.scenario.FaultCatalog.ROLLING;
import static dev.funes.chaos.scenario.FaultCatalog.SLOW_NODE;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.ClockJump;
import dev.funes.chaos.fault.CorruptionFault;
import dev.funes.chaos.fault.DeviceErrors;
import dev.funes.chaos.fault.FailingCalls;
import dev.funes.chaos.fault.Fault;
import dev.funes.chaos.fault.FileCorruption;
import dev.funes.chaos.fault.FileKind;
import dev.funes.chaos.fault.FreezeFault;
import dev.funes.chaos.fault.PartitionFault;
import dev.funes.chaos.fault.PauseUntilCheckpoint;
import dev.funes.chaos.fault.ReplaceNode;
import dev.funes.chaos.fault.ResizeFault;
import dev.funes.chaos.fault.ScaleOut;
import dev.funes.chaos.fault.SlowDisk;
import dev.funes.chaos.history.CheckLimits;
import dev.funes.chaos.knownbad.KnownBad;
import dev.funes.chaos.workload.BulkLoad;
import dev.funes.chaos.workload.OptionalWorkload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** All scenarios, by name. */
final class Scenarios {
  static final CheckLimits LIMITS = CheckLimits.DEFAULTS;

  /** For two cores shared with a build: checks that writes resume, not how quickly. */
  static final CheckLimits SLOW_MACHINE = new CheckLimits(20_000, 30_000, 60_000, 50, 180);

  private static final String OVERLOAD = "overload";

  private static final Map<String, Scenario> ALL_SCENARIOS = make();

  private Scenarios() {}

  static Map<String, Scenario> all() {
    return ALL_SCENARIOS;
  }

  /** Returns the workloads that belong to a scenario. The options can add others. */
  static Set<OptionalWorkload> workloadsOf(Scenario scenario) {
    return switch (scenario.name()) {
      case OVERLOAD -> EnumSet.allOf(OptionalWorkload.class);
      case LeakScenario.NAME -> LeakScenario.WORKLOADS;
      default -> Set.of();
    };
  }

  /** Returns for how long a scenario injects faults at most, unless an option says otherwise. */
  static Duration durationOf(Scenario scenario) {
    return scenario.name().equals(LeakScenario.NAME) ? LeakScenario.DURATION : Duration.ofDays(1);
  }

  private static Map<String, Scenario> make() {
    Map<String, Scenario> all = new LinkedHashMap<>();
    add(
        all,
        scenario(
                "kill",
                "kill -9 of one, two or all nodes",
                20,
                0,
                6_000,
                List.of(KILL_ONE, KILL_ONE, KILL_ONE, KILL_ONE, KILL_TWO, KILL_ALL))
            .withLoad(ScenarioLoads.WITH_KAFKA));
    add(
        all,
        scenario(
                "power-loss",
                "unsynced data is lost on one node, on all nodes, or on one while others are paused",
                15,
                0,
                6_000,
                List.of(POWER_ONE, POWER_ALL, POWER_PAUSES))
            .withLoad(ScenarioLoads.WITH_KAFKA));
    add(
        all,
        scenario(
                "partition",
                "network partitions, packet loss and slow links",
                15,
                15_000,
                6_000,
                join(CUTS, LINKS),
                Scenarios::withLargeDisksAndShortRaftLogs)
            .withLoad(ScenarioLoads.WITH_KAFKA));
    add(
        all,
        scenario(
            "flapping",
            "the link between one node and the others repeatedly fails and recovers",
            6,
            15_000,
            6_000,
            List.of(new PartitionFault(PartitionFault.Cut.FLAPPING))));
    add(
        all,
        scenario(
            "pause",
            "a node is paused for seconds or for over a minute, or is starved of CPU",
            10,
            20_000,
            6_000,
            List.of(PAUSE, PAUSE, PAUSE, SLOW_NODE, LONG_PAUSE),
            Scenarios::withLargeDisksAndShortRaftLogs));
    add(
        all,
        scenario(
                "catch-up",
                "a follower is repeatedly paused until it needs a checkpoint",
                8,
                0,
                1_000,
                List.of(
                    new PauseUntilCheckpoint(
                        "pause-until-checkpoint", ScenarioLoads.MOSTLY_BULK.bulk().topic())),
                Scenarios::purgingAtOnce)
            .withLoad(ScenarioLoads.MOSTLY_BULK));
    add(
        all,
        scenario(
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
                Scenarios::purgingAtOnce)
            .withLoad(ScenarioLoads.LARGE_RECORDS));
    add(
        all,
        scenario(
            "clock",
            "a node's clock jumps by up to an hour",
            10,
            8_000,
            4_000,
            List.of(CLOCK),
            options -> withLargeDisks(options).withEnvironment(ClockJump.environment())));
    add(
        all,
        scenario(
            "disk-full",
            "disks fill up almost or completely, and are then freed",
            8,
            12_000,
            6_000,
            List.of(LOW_ONE, FULL_ONE, FULL_ALL),
            UnaryOperator.identity()));
    add(
        all,
        scenario(
            "disk-fault",
            "writes, fsyncs and reads fail, and disks become slow or read-only",
            12,
            4_000,
            6_000,
            join(List.of(READ_ONLY), CALLS),
            options -> withLargeDisks(options).withEnvironment(FailingCalls.environment())));
    add(
        all,
        scenario(
            "slow-disk",
            "each fsync of one node takes from 300 ms to 20 s",
            6,
            15_000,
            6_000,
            List.of(new SlowDisk(300), new SlowDisk(2_000), new SlowDisk(20_000)),
            options -> withLargeDisks(options).withEnvironment(FailingCalls.environment())));
    add(
        all,
        scenario(
            "device-fault",
            "a node's block device fails every write",
            6,
            0,
            6_000,
            List.of(new DeviceErrors("device-write-fails")),
            options -> options.with(ClusterOptions.Feature.FAULTY_DEVICES)));
    add(
        all,
        scenario(
                "rot",
                "one file of any kind is corrupted on one node",
                15,
                0,
                6_000,
                FaultCatalog.corruptions(),
                Scenarios::withLargeDisksAndShortRaftLogs)
            .withLoad(ScenarioLoads.BOUNDED_REPLICAS));
    add(
        all,
        scenario(
            "old-copy",
            "a segment or all state outside the Raft log is replaced by an older copy",
            8,
            8_000,
            4_000,
            FaultCatalog.oldCopies()));
    add(all, WrongDiskScenarios.all());
    add(
        all,
        scenario(
            "rolling-restart",
            "the nodes are restarted cleanly, one at a time",
            3,
            0,
            6_000,
            List.of(ROLLING)));
    add(
        all,
        scenario(
            "replace-node",
            "a node loses its disk and is replaced by a new node",
            3,
            0,
            4_000,
            List.of(new ReplaceNode("replace-node"))));
    add(
        all,
        scenario(
            "resize",
            "the cluster grows from three nodes to five and back, with and without kills",
            2,
            0,
            4_000,
            List.of(new ResizeFault("resize", false), new ResizeFault("resize-with-kills", true))));
    add(all, scaleOut("scale-out", 12));
    add(all, scaleOut("scale-out-small", 7));
    add(all, freeze());
    add(all, overload());
    add(all, LeakScenario.create());
    add(all, MoveScenarios.moves());
    add(all, MoveScenarios.spread());
    add(
        all,
        scenario(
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
                Scenarios::forLongRuns)
            .withLoad(ScenarioLoads.SHORT_RETENTION));
    add(
        all,
        new Scenario(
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
            options -> options.withSetting("checkpoint-millis", "2000")));
    return Collections.unmodifiableMap(all);
  }

  private static Scenario freeze() {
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

  private static Scenario scaleOut(String name, int nodes) {
    return new Scenario(
        name,
        "the cluster grows from three nodes to %d, and shrinks to the three newest"
            .formatted(nodes),
        List.of(new ScaleOut(name, nodes)),
        true,
        1,
        0,
        500,
        SLOW_MACHINE,
        ScenarioLoads.SMALL,
        Scenarios::withLargeDisksAndShortRaftLogs);
  }

  /** The faults that a known-bad build does not survive. */
  static Scenario knownBad(KnownBad bad) {
    return switch (bad) {
      case UNSAFE_FLUSH, NO_DIRECTORY_FORCE, NO_DIRECT_FSYNC ->
          knownBad(bad, List.of(POWER_ALL, POWER_ALL));
      case NO_DEDUPLICATION, NO_ATOMIC_COMMIT ->
          knownBad(bad, List.of(KILL_ONE, KILL_TWO, KILL_ONE, KILL_ALL));
      case NO_SEAL -> MoveScenarios.withoutSeal();
      case NO_IDENTITY -> WrongDiskScenarios.withoutIdentity();
      case NATIVE_LEAK -> LeakScenario.create();
    };
  }

  /** Writers may wait as long as on a slow machine. All other checks have their normal limits. */
  private static Scenario overload() {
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
        Scenarios::withLargeDisksAndShortRaftLogs);
  }

  private static Scenario knownBad(KnownBad bad, List<Fault> faults) {
    boolean bulkOnly = bad == KnownBad.NO_DIRECT_FSYNC;
    return new Scenario(
        bad.command(),
        bad.text(),
        faults,
        true,
        faults.size(),
        0,
        1_000,
        LIMITS,
        bulkOnly
            ? ScenarioLoads.ONE_BULK_PARTITION
            : ScenarioLoads.STANDARD.withRecordsPerSecond(1_500),
        bulkOnly ? Scenarios::bulkOnlyDirect : UnaryOperator.identity());
  }

  /**
   * A checkpoint fsyncs the segments, so frequent ones would hide a missing fsync. With this
   * threshold, a red run proves that the bulk load is appended directly.
   */
  private static ClusterOptions bulkOnlyDirect(ClusterOptions options) {
    return options
        .withSetting("checkpoint-bytes", Integer.toString(256 << 20))
        .withSetting("checkpoint-millis", "600000")
        .withSetting("direct-append-bytes", Integer.toString(BulkLoad.BATCH_BYTES_MIN));
  }

  /** Sizes the disks for dozens of faults. The load retains about a megabyte a second. */
  static ClusterOptions withLargeDisks(ClusterOptions options) {
    return options.withDiskMib(4_096);
  }

  /**
   * For processes that live through a run. The retained Raft entries use memory, and this makes
   * them reach their limit in two minutes, before C13's first window.
   */
  private static ClusterOptions withLargeDisksAndShortRaftLogs(ClusterOptions options) {
    return withShortRaftLogs(withLargeDisks(options));
  }

  private static ClusterOptions withShortRaftLogs(ClusterOptions options) {
    return options.withSetting("raft-log-keep-bytes", Integer.toString(32 << 20));
  }

  /** The Raft log is purged as soon as a checkpoint covers it. */
  private static ClusterOptions purgingAtOnce(ClusterOptions options) {
    return options
        .withSetting("raft-log-keep-millis", "1")
        .withSetting("checkpoint-millis", "1000");
  }

  /** For runs of an hour or more, in which disk usage must level off early. */
  private static ClusterOptions forLongRuns(ClusterOptions options) {
    return withShortRaftLogs(options).withEnvironment(ClockJump.environment());
  }

  private static Scenario scenario(
      String name,
      String text,
      int faultCount,
      long holdMillisMax,
      long gapMillisMax,
      List<Fault> faults) {
    return scenario(
        name, text, faultCount, holdMillisMax, gapMillisMax, faults, Scenarios::withLargeDisks);
  }

  private static Scenario scenario(
      String name,
      String text,
      int faultCount,
      long holdMillisMax,
      long gapMillisMax,
      List<Fault> faults,
      UnaryOperator<ClusterOptions> options) {
    return new Scenario(
        name,
        text,
        faults,
        false,
        faultCount,
        holdMillisMax,
        gapMillisMax,
        LIMITS,
        ScenarioLoads.STANDARD,
        options);
  }

  private static void add(Map<String, Scenario> all, Scenario scenario) {
    all.put(scenario.name(), scenario);
  }

  @SafeVarargs
  private static List<Fault> join(List<Fault>... parts) {
    List<Fault> joined = new ArrayList<>();
    for (List<Fault> part : parts) {
      joined.addAll(part);
    }
    return joined;
  }
}
