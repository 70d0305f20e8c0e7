package dev.funes.cli.perf;

import dev.funes.cli.common.JsonOut;
import dev.funes.cli.common.OutputFormat;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.jspecify.annotations.Nullable;

/** Prints a result in the chosen format, with an optional comparison to a baseline. */
final class PerfReport {
  private final PrintWriter out;
  private final OutputFormat format;
  private final @Nullable BaselineRun earlier;

  /** Reads the baseline immediately, so that an invalid file fails before the run. */
  PerfReport(PrintWriter out, OutputOptions options, String scenario) throws IOException {
    this.out = out;
    this.format = options.format();
    this.earlier = options.earlier(scenario);
  }

  /** Prints the JSON fields or the text summary, depending on the format. */
  void print(JsonOut.Fields fields, Runnable summary) throws IOException {
    if (earlier == null) {
      switch (format) {
        case JSON -> JsonOut.print(out, fields);
        case TABLE -> summary.run();
      }
      return;
    }
    StringWriter text = new StringWriter();
    JsonOut.print(new PrintWriter(text), fields);
    ComparableFigures now = ComparableFigures.parse(text.toString());
    switch (format) {
      case JSON ->
          JsonOut.print(
              out,
              json -> {
                fields.write(json);
                earlier.write(now, json);
              });
      case TABLE -> {
        summary.run();
        earlier.print(now, out);
      }
    }
  }
}
