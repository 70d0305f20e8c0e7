package dev.funes.chaos.scenario;

import dev.funes.chaos.workload.OptionalWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The parameters of a run.
 *
 * @param extras the workloads that run beside the scenario's
 * @param cpuPercent the CPU use to which the load is reduced, or empty for the full load
 * @param faults the fault count; {@link Integer#MAX_VALUE} for as many as the time allows
 * @param duration how long faults are injected
 * @param funes the launcher of the distribution under test
 * @param firstFunes the launcher with which the nodes start; an older one if the run upgrades them
 * @param plain whether to use loopback and plain directories regardless of the machine
 * @param keepData whether to keep the nodes' disks even if the run passes
 * @param front entries prepended to the nodes' class path
 * @param repeat the command that repeats the run
 */
record RunPlan(
    Scenario scenario,
    Set<OptionalWorkload> extras,
    OptionalInt cpuPercent,
    long seed,
    int faults,
    Duration duration,
    Path directory,
    Path funes,
    Path firstFunes,
    boolean plain,
    boolean keepData,
    List<Path> front,
    String repeat) {}
