package dev.funes.cli.perf;

import dev.funes.cli.common.Terminal;
import dev.funes.cli.format.SizeFormat;
import java.io.PrintWriter;
import java.util.Locale;

/** Prints one progress line per interval on a terminal. */
final class IntervalPrinter {
  private final PrintWriter err;
  private final boolean visible;

  /** Shows nothing unless standard error is a terminal. */
  IntervalPrinter(PrintWriter err) {
    this(err, Terminal.onStandardError());
  }

  IntervalPrinter(PrintWriter err, boolean visible) {
    this.err = err;
    this.visible = visible;
  }

  void show(String what, PhaseInterval interval) {
    if (visible) {
      err.println(what + line(interval));
      err.flush();
    }
  }

  private static String line(PhaseInterval interval) {
    String speed =
        String.format(
            Locale.ROOT,
            "%6.1f s  %s records/s  %s/s",
            interval.toSeconds(),
            SizeFormat.count(Math.round(interval.recordsPerSecond())),
            SizeFormat.print(Math.round(interval.bytesPerSecond())));
    Percentiles latency = interval.latency();
    return latency.max() == 0
        ? speed
        : speed
            + String.format(
                Locale.ROOT,
                "  p50 %.1f  p99 %.1f  max %.1f ms",
                latency.p50(),
                latency.p99(),
                latency.max());
  }
}
