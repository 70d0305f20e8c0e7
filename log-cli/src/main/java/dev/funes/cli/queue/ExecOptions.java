package dev.funes.cli.queue;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.DurationConverter;
import dev.funes.client.QueueRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code queue consume} that run a command for each record. */
final class ExecOptions {
  private static final int CONCURRENCY_MAX = 1_000;

  @Option(
      names = "--exec",
      paramLabel = "COMMAND",
      converter = ArgumentRules.AnyBytes.class,
      description =
          "Run this shell command for each record. Exit code 0 acknowledges it; after any other, it is delivered again.")
  private @Nullable String command;

  @Option(
      names = "--concurrency",
      paramLabel = "N",
      description = "Run up to N commands at once. Default: 1.")
  private int concurrency = 1;

  @Option(
      names = "--retry-delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "How long a record waits after its command failed. Default: 5s.")
  private Duration retryDelay = Duration.ofSeconds(5);

  @Option(
      names = "--reject-on",
      paramLabel = "CODE",
      split = ",",
      description = "Exit codes that make the record a dead letter at once.")
  private List<Integer> rejectCodes = new ArrayList<>();

  void validate(CommandSpec spec) {
    for (String option : List.of("--concurrency", "--retry-delay", "--reject-on")) {
      require(
          spec,
          isGiven() || !spec.commandLine().getParseResult().hasMatchedOption(option),
          option + " requires --exec");
    }
    // An unset shell variable must not acknowledge every record.
    require(spec, command == null || !command.isBlank(), "--exec: the command is empty");
    require(
        spec,
        concurrency >= 1 && concurrency <= CONCURRENCY_MAX,
        "--concurrency must be between 1 and %d, was %d".formatted(CONCURRENCY_MAX, concurrency));
    require(
        spec,
        retryDelay.compareTo(QueueRecord.DELAY_MAX) <= 0,
        "--retry-delay must be at most " + QueueRecord.DELAY_MAX.toDays() + "d");
    require(
        spec,
        rejectCodes.stream().allMatch(code -> code >= 1 && code <= 255),
        "--reject-on: exit codes must be between 1 and 255");
  }

  private static void require(CommandSpec spec, boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  boolean isGiven() {
    return command != null;
  }

  String command() {
    return Objects.requireNonNull(command);
  }

  int concurrency() {
    return concurrency;
  }

  Duration retryDelay() {
    return retryDelay;
  }

  boolean rejects(int exitCode) {
    return rejectCodes.contains(exitCode);
  }
}
