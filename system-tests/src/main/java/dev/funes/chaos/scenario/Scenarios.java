package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.ClusterOptions;
import dev.funes.chaos.fault.Fault;
import dev.funes.chaos.history.CheckLimits;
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

  /** Their clients stay on one node, which forwards their requests and stamps their messages. */
  private static final Set<OptionalWorkload> MESSAGING =
      Set.of(OptionalWorkload.QUEUES, OptionalWorkload.MQTT, OptionalWorkload.SQS);

  private static final Map<String, Scenario> ALL_SCENARIOS = make();

  private Scenarios() {}

  static Map<String, Scenario> all() {
    return ALL_SCENARIOS;
  }

  /** Returns the workloads that belong to a scenario. The options can add others. */
  static Set<OptionalWorkload> workloadsOf(Scenario scenario) {
    return switch (scenario.name()) {
      case MixedScenarios.OVERLOAD -> EnumSet.allOf(OptionalWorkload.class);
      case LeakScenario.NAME -> LeakScenario.WORKLOADS;
      case NetworkScenarios.BLOCKED_PORT,
          NetworkScenarios.MTU,
          ClockScenarios.WRONG_CLOCK,
          ClockScenarios.CLOCK_AHEAD,
          OverlapScenarios.OVERLAP,
          OverlapScenarios.UPGRADE,
          OverlapScenarios.SHORT ->
          MESSAGING;
      default -> Set.of();
    };
  }

  /** Returns for how long a scenario injects faults at most, unless an option says otherwise. */
  static Duration durationOf(Scenario scenario) {
    return scenario.name().equals(LeakScenario.NAME) ? LeakScenario.DURATION : Duration.ofDays(1);
  }

  private static Map<String, Scenario> make() {
    Map<String, Scenario> all = new LinkedHashMap<>();
    List.of(
            ProcessScenarios.kill(),
            ProcessScenarios.powerLoss(),
            NetworkScenarios.partition(),
            NetworkScenarios.flapping(),
            NetworkScenarios.blockedPort(),
            NetworkScenarios.mtu(),
            ProcessScenarios.pause(),
            ProcessScenarios.catchUp(),
            ProcessScenarios.large(),
            ClockScenarios.clock(),
            ClockScenarios.wrongClock(),
            ClockScenarios.clockAhead(),
            DiskScenarios.diskFull(),
            DiskScenarios.diskFault(),
            DiskScenarios.slowDisk(),
            DiskScenarios.deviceFault(),
            DiskScenarios.rot(),
            DiskScenarios.oldCopy(),
            WrongDiskScenarios.all(),
            ProcessScenarios.rollingRestart(),
            MembershipScenarios.replaceNode(),
            MembershipScenarios.resize(),
            MembershipScenarios.scaleOut("scale-out", 12),
            MembershipScenarios.scaleOut("scale-out-small", 7),
            ProcessScenarios.freeze(),
            MixedScenarios.overload(),
            LeakScenario.create(),
            MoveScenarios.moves(),
            MoveScenarios.spread(),
            MixedScenarios.mixed(),
            OverlapScenarios.overlap(),
            OverlapScenarios.upgrade(),
            OverlapScenarios.shortRun(),
            MixedScenarios.shortRun())
        .forEach(scenario -> all.put(scenario.name(), scenario));
    return Collections.unmodifiableMap(all);
  }

  static Scenario scenario(
      String name,
      String text,
      int faultCount,
      long holdMillisMax,
      long gapMillisMax,
      List<Fault> faults) {
    return scenario(
        name,
        text,
        faultCount,
        holdMillisMax,
        gapMillisMax,
        faults,
        ScenarioOptions::withLargeDisks);
  }

  static Scenario scenario(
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

  @SafeVarargs
  static List<Fault> join(List<Fault>... parts) {
    List<Fault> joined = new ArrayList<>();
    for (List<Fault> part : parts) {
      joined.addAll(part);
    }
    return joined;
  }
}
