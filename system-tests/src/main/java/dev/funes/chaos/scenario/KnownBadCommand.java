package dev.funes.chaos.scenario;

import dev.funes.chaos.check.CheckReport;
import dev.funes.chaos.check.Checks;
import dev.funes.chaos.check.Verdict;
import dev.funes.chaos.history.History;
import dev.funes.chaos.knownbad.KnownBad;
import dev.funes.chaos.knownbad.TermLoss;
import dev.funes.chaos.workload.OptionalWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code funes-chaos known-bad}. */
@Command(
    name = "known-bad",
    description = {
      "Make deliberately broken builds and require the checks to catch them.",
      "Builds: unsafe-flush, no-deduplication, no-directory-force, no-direct-fsync, no-seal,"
          + " no-identity, no-atomic-commit, forgotten-ids, own-clock, native-leak."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Exit codes: 0 every build was caught, 1 a build was not caught, 3 a run itself failed."
    })
public final class KnownBadCommand implements Callable<Integer> {
  private static final int TRIES_MAX = 3;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..*",
      description = "The builds to test. Default: all but native-leak, which takes 30 minutes.")
  private List<String> names = new ArrayList<>();

  @Option(names = "--seed", description = "Random seed of the first attempt. Default: 1.")
  private long seed = 1;

  @Option(
      names = "--recorded",
      description =
          "Check the histories that an earlier call left in --dir, and run only the attempts that it lacks.")
  private boolean recorded;

  @Mixin private PathOptions places;

  @SuppressWarnings("NullAway.Init") // picocli fills the fields.
  public KnownBadCommand() {}

  @Override
  public Integer call() throws IOException {
    boolean allCaught = true;
    for (KnownBad bad : chosen()) {
      System.out.println("\n== " + bad.command() + ": " + bad.text());
      boolean caught = bad == KnownBad.NO_DIRECTORY_FORCE ? termLost(bad) : runGoesRed(bad);
      System.out.println(
          caught
              ? "caught: " + bad.command() + " turned " + bad.expectedRed() + " red"
              : "NOT CAUGHT: " + bad.command() + " left " + bad.expectedRed() + " green");
      allCaught &= caught;
    }
    return allCaught ? 0 : 1;
  }

  private List<KnownBad> chosen() {
    if (names.isEmpty()) {
      return List.copyOf(EnumSet.complementOf(EnumSet.of(KnownBad.NATIVE_LEAK)));
    }
    return names.stream()
        .map(name ->
            Arrays.stream(KnownBad.values())
                .filter(bad -> bad.command().equals(name))
                .findFirst()
                .orElseThrow(() ->
                    new ParameterException(spec.commandLine(), "unknown known-bad build " + name)))
        .toList();
  }

  /** Several builds must not share the directory of {@code --dir}. */
  private Path directory(KnownBad bad) throws IOException {
    Path given = places.directory(bad.command(), seed);
    return names.size() == 1 ? given : Files.createDirectories(given.resolve(bad.command()));
  }

  private boolean termLost(KnownBad bad) throws IOException {
    // It records no history, so it runs again with --recorded.
    Path directory = Files.createTempDirectory(directory(bad), "try-");
    TermLoss loss = TermLoss.compare(places.funes(), bad, directory);
    System.out.println(loss.text());
    return loss.caught();
  }

  /** Makes several attempts if a fault exposes the bug only by chance. */
  private boolean runGoesRed(KnownBad bad) throws IOException {
    int tries = bad == KnownBad.NATIVE_LEAK ? 1 : TRIES_MAX;
    for (int i = 0; i < tries; i++) {
      Path directory = directory(bad).resolve("try-" + (i + 1));
      boolean isRecorded = recorded && Files.exists(directory.resolve("report.json"));
      if (catches(isRecorded ? checkAgain(directory) : run(bad, seed + i, directory), bad)) {
        return true;
      }
    }
    return false;
  }

  private static boolean catches(CheckReport report, KnownBad bad) {
    List<String> findings =
        report.verdicts().stream()
            .filter(verdict -> verdict.check().equals(bad.expectedRed()))
            .flatMap(verdict -> verdict.findings().stream())
            .map(Verdict.Finding::text)
            .toList();
    if (bad != KnownBad.NATIVE_LEAK) {
      return !findings.isEmpty();
    }
    List<String> leaks =
        findings.stream().filter(text -> text.contains("leaks native memory")).toList();
    return leaks.size() == 1 && leaks.getFirst().startsWith("node " + KnownBad.LEAKING_NODE + " ");
  }

  private static CheckReport checkAgain(Path directory) throws IOException {
    CheckReport report = Checks.all().run(History.load(directory.resolve("history")));
    System.out.print(report.text());
    return report;
  }

  private CheckReport run(KnownBad bad, long runSeed, Path directory) throws IOException {
    Scenario scenario = KnownBadScenarios.of(bad);
    Set<OptionalWorkload> workloads = Scenarios.workloadsOf(scenario);
    return ScenarioRun.run(
        new RunPlan(
            scenario.withLoad(ScenarioLoads.reduced(scenario.load(), workloads)),
            switch (bad) {
              case NO_ATOMIC_COMMIT -> Set.of(OptionalWorkload.TRANSFERS);
              case FORGOTTEN_IDS -> Set.of(OptionalWorkload.RESENDS);
              default -> workloads;
            },
            OptionalInt.empty(),
            runSeed,
            scenario.faultCount(),
            Scenarios.durationOf(scenario),
            directory,
            places.funes(),
            places.funes(),
            places.plain(),
            places.keepData(),
            List.of(bad.write(places.funes(), directory.resolve("front"))),
            "funes-chaos known-bad " + bad.command() + " --seed " + runSeed));
  }
}
