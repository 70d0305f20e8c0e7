package dev.funes.cli.perf;

import dev.funes.cli.common.ArgumentRules;
import dev.funes.cli.common.CheckedOutput;
import dev.funes.cli.common.OutputFormat;
import dev.funes.cli.format.TypedBytes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that export the full latency distribution. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class LatencyOptions {
  private static final String LOG_SUFFIX = ".hlog";
  private static final String TEXT = "-";
  private static final int STEPS_PER_HALVING = 5;
  private static final double NANOS_PER_MILLI = 1e6;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--hist",
      paramLabel = "FILE",
      description =
          "Write latencies to this file in HdrHistogram format: one histogram per interval"
              + " if the name ends in .hlog, otherwise the overall percentile distribution in"
              + " milliseconds.")
  private @Nullable Path hist;

  @Option(
      names = "--plot",
      paramLabel = "FILE.svg",
      converter = ArgumentRules.AnyBytes.class,
      description =
          "Plot latencies to this SVG file. Use - to print a text plot after the summary.")
  private @Nullable String plot;

  /** The options of a command that measures no latency. */
  static LatencyOptions none() {
    return new LatencyOptions();
  }

  /** Rejects invalid destinations before the run starts. */
  void check(OutputFormat format) {
    require(
        !TEXT.equals(plot) || format == OutputFormat.TABLE,
        "--plot - cannot be used with -f json, because both write to standard output");
    require(
        hist == null || isInExistingDirectory(hist),
        "--hist: not a file in an existing directory: " + hist);
    require(
        plot == null || plot.equals(TEXT) || isInExistingDirectory(TypedBytes.path(plot)),
        "--plot: not a file in an existing directory: " + plot);
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }

  private static boolean isInExistingDirectory(Path file) {
    Path folder = file.toAbsolutePath().getParent();
    return folder != null && Files.isDirectory(folder) && !Files.isDirectory(file);
  }

  /** Opens the interval log, or a no-op log if none was requested. */
  HistogramLog openLog() throws IOException {
    return hist != null && isLog(hist)
        ? HistogramLog.to(CheckedOutput.create(hist))
        : HistogramLog.none();
  }

  private static boolean isLog(Path file) {
    return file.toString().endsWith(LOG_SUFFIX);
  }

  /** Writes the overall distribution and the plot, if they were requested. */
  void write(PerfResult result, PrintWriter out) throws IOException {
    if (hist != null && !isLog(hist)) {
      try (OutputStream file = CheckedOutput.create(hist);
          PrintStream text = new PrintStream(file, false, StandardCharsets.UTF_8)) {
        result.latency().outputPercentileDistribution(text, STEPS_PER_HALVING, NANOS_PER_MILLI);
      }
    }
    if (plot != null && result.hasLatency()) {
      if (plot.equals(TEXT)) {
        TextPlot.print(result.latency(), out);
      } else {
        CheckedOutput.writeFile(TypedBytes.path(plot), SvgPlot.of(result));
      }
    }
  }
}
