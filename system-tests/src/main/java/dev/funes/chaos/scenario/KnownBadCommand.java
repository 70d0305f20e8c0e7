package dev.funes.chaos.scenario;

import dev.funes.chaos.check.CheckReport;
import dev.funes.chaos.knownbad.KnownBad;
import dev.funes.chaos.knownbad.TermLoss;
import dev.funes.chaos.workload.OptionalWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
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
          + " no-identity, no-atomic-commit."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit codes: 0 every build was caught, 1 a build was not caught."})
public final class KnownBadCommand implements Callable<Integer> {
  private static final int TRIES_MAX = 3;

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "NAME",
      arity = "0..*",
      description = "The builds to test. Default: all.")
  private List<String> names = new ArrayList<>();

  @Option(names = "--seed", description = "Random seed of the first attempt. Default: 1.")
  private long seed = 1;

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
      return List.of(KnownBad.values());
    }
    return names.stream()
        .map(
            name ->
                Arrays.stream(KnownBad.values())
                    .filter(bad -> bad.command().equals(name))
                    .findFirst()
                    .orElseThrow(
                        () ->
                            new ParameterException(
                                spec.commandLine(), "unknown known-bad build " + name)))
        .toList();
  }

  /** Several builds must not share the directory of {@code --dir}. */
  private Path directory(KnownBad bad) throws IOException {
    Path given = places.directory(bad.command(), seed);
    return names.size() == 1 ? given : Files.createDirectories(given.resolve(bad.command()));
  }

  private boolean termLost(KnownBad bad) throws IOException {
    Path directory = directory(bad);
    TermLoss loss = TermLoss.compare(places.funes(), bad, directory);
    System.out.println(loss.text());
    return loss.caught();
  }

  /** Makes several attempts, because a fault exposes the bug only by chance. */
  private boolean runGoesRed(KnownBad bad) throws IOException {
    for (int i = 0; i < TRIES_MAX; i++) {
      Path directory = directory(bad).resolve("try-" + (i + 1));
      Scenario scenario = Scenarios.knownBad(bad);
      Path front = bad.write(places.funes(), directory.resolve("front"));
      CheckReport report =
          ScenarioRun.run(
              new RunPlan(
                  scenario,
                  bad == KnownBad.NO_ATOMIC_COMMIT ? Set.of(OptionalWorkload.TRANSFERS) : Set.of(),
                  OptionalInt.empty(),
                  seed + i,
                  scenario.faultCount(),
                  Duration.ofDays(1),
                  directory,
                  places.funes(),
                  places.plain(),
                  places.keepData(),
                  List.of(front),
                  "funes-chaos known-bad " + bad.command() + " --seed " + (seed + i)));
      if (report.verdicts().stream()
          .anyMatch(
              verdict -> verdict.check().equals(bad.expectedRed()) && verdict.findingCount() > 0)) {
        return true;
      }
    }
    return false;
  }
}
