package dev.funes.chaos.scenario;

import dev.funes.chaos.check.ExitCodes;
import dev.funes.chaos.workload.OptionalWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes-chaos run}. */
@Command(
    name = "run",
    description = "Run a scenario and print a verdict for each check: green, red or not evaluated.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  funes-chaos run kill --seed 1 --faults 20",
      "  funes-chaos run power-loss --compaction --transactions",
      "  funes-chaos run partition --all-workloads --cpu-percent 60 --faults 20",
      "  funes-chaos run mixed --duration 1h",
      "  funes-chaos run overlap-upgrade --from /opt/funes-previous/bin/funes",
      "  funes-chaos run short --seed 1",
      "",
      "Exit codes: 0 all checks passed, 1 a check did not, 2 invalid usage, 3 the run itself failed,",
      "4 the machine was too busy to evaluate the waits, and all other checks passed."
    })
public final class RunCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "SCENARIO", description = "A scenario from `funes-chaos list`.")
  private String scenario;

  @Option(
      names = "--seed",
      description = "Random seed, which determines the faults. Default: random.")
  private @Nullable Long seed;

  @Option(
      names = "--faults",
      description =
          "Number of faults; those that overlap count as one. Default: the scenario's, or as many as fit into --duration.")
  private @Nullable Integer faults;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      description =
          "How long to inject faults, such as 90s, 10m or 1h. Default: until --faults is reached, and 30m in leaks.")
  private @Nullable String duration;

  @Option(
      names = "--rate",
      description =
          "Small records per second; the bulk load stays the same. Default: the scenario's.")
  private @Nullable Integer rate;

  @Option(
      names = "--kafka",
      negatable = true,
      description =
          "Run Kafka clients beside the native ones. Default: in kill, power-loss, partition, overload, leaks, moves, spread, short, and the scenarios with wrong clocks, blocked ports or overlaps.")
  private @Nullable Boolean kafka;

  @Mixin private ExtraOptions workloads;

  @Option(
      names = "--cpu-percent",
      paramLabel = "PERCENT",
      description =
          "Before the first fault, slow the writers until the machine's CPU use is this high, from 20 to 90. Workloads take turns if necessary. Default: the full load.")
  private @Nullable Integer cpuPercent;

  @Option(
      names = "--secure",
      description = "Run with TLS, passwords and access rules. Not for scenarios that add nodes.")
  private boolean secure;

  @Option(
      names = "--from",
      paramLabel = "PATH",
      description = "The bin/funes of the release that overlap-upgrade starts with.")
  private @Nullable Path from;

  @Mixin private PathOptions places;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields.
  public RunCommand() {}

  @Override
  public Integer call() throws IOException {
    Scenario chosen = Scenarios.all().get(scenario);
    if (chosen == null) {
      throw new ParameterException(
          spec.commandLine(),
          "unknown scenario "
              + scenario
              + "; choose from: "
              + String.join(", ", Scenarios.all().keySet()));
    }
    if (kafka != null && kafka != chosen.load().kafka().isEnabled()) {
      chosen =
          chosen.withLoad(
              kafka
                  ? chosen.load().withKafka(ScenarioLoads.KAFKA)
                  : ScenarioLoads.withoutKafka(chosen.load()));
    }
    if (cpuPercent != null && (cpuPercent < 20 || cpuPercent > 90)) {
      throw new ParameterException(
          spec.commandLine(), "--cpu-percent must be from 20 to 90, was " + cpuPercent);
    }
    checkOldRelease();
    Set<OptionalWorkload> extras = EnumSet.noneOf(OptionalWorkload.class);
    extras.addAll(Scenarios.workloadsOf(chosen));
    extras.addAll(workloads.chosen());
    for (OptionalWorkload extra : extras) {
      if (secure && !extra.supportsSecurity()) {
        throw new ParameterException(
            spec.commandLine(), "--secure cannot be used with " + extra.option());
      }
    }
    if (secure) {
      if (chosen.changesMembership()) {
        throw new ParameterException(
            spec.commandLine(), "--secure cannot be used with " + scenario + ", which adds nodes");
      }
      chosen = chosen.withSecurity();
    }
    long usedSeed = seed == null ? Math.floorMod(System.nanoTime(), 1_000_000_000L) : seed;
    int count =
        faults != null ? faults : duration != null ? Integer.MAX_VALUE : chosen.faultCount();
    Duration time = duration == null ? Scenarios.durationOf(chosen) : time(duration);
    Part whole = new Part(extras, usedSeed, count, time, places.directory(chosen.name(), usedSeed));
    try {
      return run(chosen, whole);
    } catch (WorkloadTurns.NeededException e) {
      System.out.println(e.getMessage() + "; the workloads take turns");
      return runInTurns(chosen, whole);
    }
  }

  private void checkOldRelease() throws IOException {
    if (scenario.equals(OverlapScenarios.UPGRADE) != (from != null)) {
      throw new ParameterException(
          spec.commandLine(),
          from == null
              ? scenario + " needs --from, the bin/funes of the previous release"
              : "--from cannot be used with " + scenario);
    }
    if (from != null && !Files.isExecutable(from)) {
      throw new ParameterException(
          spec.commandLine(), "--from: " + from + " is not an executable file");
    }
    if (from != null && from.toRealPath().equals(places.funes())) {
      throw new ParameterException(
          spec.commandLine(), "--from: " + from + " is the distribution under test");
    }
  }

  /** What differs between a run and its turns. */
  private record Part(
      Set<OptionalWorkload> extras, long seed, int faults, Duration time, Path directory) {}

  /** Returns the worst exit code of the turns. */
  private int runInTurns(Scenario chosen, Part whole) throws IOException {
    List<Set<OptionalWorkload>> turns = WorkloadTurns.of(whole.extras());
    int worst = ExitCodes.GREEN;
    for (int i = 0; i < turns.size(); i++) {
      System.out.printf(
          "%n== turn %d of %d:%s%n", i + 1, turns.size(), ExtraOptions.repeat(turns.get(i)));
      int code =
          run(
              chosen,
              new Part(
                  turns.get(i),
                  whole.seed() + i,
                  WorkloadTurns.faultsOfEach(turns.size(), whole.faults(), chosen.faults().size()),
                  whole.time().dividedBy(turns.size()),
                  whole.directory().resolve("turn-" + (i + 1))));
      if (worst == ExitCodes.GREEN || code == ExitCodes.RED) {
        worst = code;
      }
    }
    return worst;
  }

  private int run(Scenario chosen, Part part) throws IOException {
    var load = ScenarioLoads.reduced(chosen.load(), part.extras());
    RunPlan plan =
        new RunPlan(
            chosen.withLoad(rate == null ? load : load.withRecordsPerSecond(rate)),
            part.extras(),
            cpuPercent == null ? OptionalInt.empty() : OptionalInt.of(cpuPercent),
            part.seed(),
            part.faults(),
            part.time(),
            part.directory(),
            places.funes(),
            from == null ? places.funes() : from.toRealPath(),
            places.plain(),
            places.keepData(),
            List.<Path>of(),
            repeat(part));
    return ScenarioRun.run(plan).exitCode();
  }

  private String repeat(Part part) {
    StringBuilder command =
        new StringBuilder("funes-chaos run " + scenario + " --seed " + part.seed());
    if (faults != null || (duration == null && part.faults() < Integer.MAX_VALUE)) {
      command.append(" --faults ").append(part.faults());
    }
    if (duration != null) {
      command.append(" --duration ").append(part.time().toSeconds()).append('s');
    }
    if (rate != null) {
      command.append(" --rate ").append(rate);
    }
    if (kafka != null) {
      command.append(kafka ? " --kafka" : " --no-kafka");
    }
    if (cpuPercent != null) {
      command.append(" --cpu-percent ").append(cpuPercent);
    }
    if (from != null) {
      command.append(" --from ").append(from);
    }
    command.append(ExtraOptions.repeat(part.extras()));
    return command + (secure ? " --secure" : "") + (places.plain() ? " --plain" : "");
  }

  private Duration time(String text) {
    if (!text.matches("\\d+[smh]")) {
      throw new ParameterException(
          spec.commandLine(),
          "--duration: '" + text + "' is not a duration such as 90s, 10m or 1h");
    }
    return Duration.parse("PT" + text);
  }
}
