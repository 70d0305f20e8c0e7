package dev.funes.cli.perf;

import dev.funes.cli.common.OutputFormat;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the output format and the baseline to compare with. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the command is called
final class OutputOptions {
  @Option(
      names = {"-f", "--format"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
  private OutputFormat format;

  @Option(
      names = "--compare",
      paramLabel = "FILE",
      description =
          "Compare the results with an earlier run. FILE contains the -f json output of that run.")
  private @Nullable Path earlier;

  OutputFormat format() {
    return format;
  }

  /** Reads the baseline, or returns null without {@code --compare}. */
  @Nullable BaselineRun earlier(String scenario) throws IOException {
    return earlier == null ? null : BaselineRun.read(earlier, scenario);
  }
}
