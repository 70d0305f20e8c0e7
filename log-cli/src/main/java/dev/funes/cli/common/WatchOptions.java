package dev.funes.cli.common;

import dev.funes.client.FunesException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code --watch} option, which refreshes a command's output until Ctrl-C. */
public final class WatchOptions {
  // Moves the cursor to the top left corner.
  private static final String HOME = "\u001b[H";
  private static final String CLEAR = "\u001b[H\u001b[2J";
  private static final String CLEAR_BELOW = "\u001b[J";

  /** Prints the output once. */
  @FunctionalInterface
  public interface Round {
    void show();
  }

  @Option(
      names = "--watch",
      arity = "0..1",
      fallbackValue = "2s",
      paramLabel = "INTERVAL",
      converter = DurationConverter.class,
      description = "Refresh the output at this interval until Ctrl-C. Default interval: 2s.")
  private @Nullable Duration interval;

  @Option(names = "--count", paramLabel = "N", description = "With --watch, exit after N updates.")
  private @Nullable Integer count;

  /** True if {@code --watch} was given. */
  public boolean isOn() {
    return interval != null;
  }

  /**
   * Prints once or, with {@code --watch}, until {@code --count} or Ctrl-C ends the loop. An
   * unreachable cluster is fatal only in the first round.
   *
   * @return the exit code
   */
  public int run(CommandSpec spec, FormatOption format, Round round) throws InterruptedException {
    if (count != null && (interval == null || count < 1)) {
      throw new ParameterException(
          spec.commandLine(), "--count requires --watch and must be at least 1, was " + count);
    }
    if (interval == null) {
      round.show();
      return ExitCode.OK;
    }
    if (interval.isZero()) {
      throw new ParameterException(
          spec.commandLine(), "--watch: the interval must be greater than 0");
    }
    CountDownLatch over = new CountDownLatch(1);
    try (InterruptHandler interruption = InterruptHandler.listen(over::countDown)) {
      return watch(spec, format, round, interval, over, interruption);
    }
  }

  private int watch(
      CommandSpec spec,
      FormatOption format,
      Round round,
      Duration every,
      CountDownLatch over,
      InterruptHandler interruption)
      throws InterruptedException {
    boolean redraws = format.value() == OutputFormat.TABLE && Terminal.onStandardOutput();
    PrintWriter out = spec.commandLine().getOut();
    int rounds = count == null ? Integer.MAX_VALUE : count;
    for (int i = 0; i < rounds; i++) {
      if (i > 0 && over.await(every.toMillis(), TimeUnit.MILLISECONDS)) {
        break;
      }
      if (redraws) {
        out.print(i == 0 ? CLEAR : HOME + CLEAR_BELOW);
      } else if (i > 0 && format.value() == OutputFormat.TABLE) {
        out.println();
      }
      try {
        round.show();
      } catch (FunesException e) {
        CommandFailure failure = CommandFailures.explain(e);
        if (i == 0 || failure.exitCode() != ExitCode.UNREACHABLE) {
          throw e;
        }
        spec.commandLine().getErr().println("funes: " + failure.getMessage());
      }
      if (out.checkError()) { // Also flushes.
        break;
      }
    }
    return interruption.isRequested() ? InterruptHandler.EXIT_CODE : ExitCode.OK;
  }
}
