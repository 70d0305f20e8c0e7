package dev.funes.cli.perf;

import dev.funes.cli.format.SizeFormat;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints a result as human-readable text. */
final class PerfSummary {
  private final PrintWriter out;

  PerfSummary(PrintWriter out) {
    this.out = out;
  }

  void print(PerfResult result) {
    line(
        "%s %s: %s record%s, %s in %.3f s",
        result.scenario(),
        result.topic(),
        SizeFormat.count(result.records()),
        result.records() == 1 ? "" : "s",
        SizeFormat.print(result.bytes()),
        result.seconds());
    line(
        "  %s records/s, %.2f MiB/s%s",
        SizeFormat.count(Math.round(result.recordsPerSecond())),
        result.mibPerSecond(),
        result.failed() == 0 ? "" : ", " + SizeFormat.count(result.failed()) + " failed");
    if (result.notSent() > 0) {
      line(
          "  %s scheduled records were not sent: the cluster or the client cannot keep up"
              + " with --rate",
          SizeFormat.count(result.notSent()));
    }
    if (result.hasLatency()) {
      latency(Percentiles.of(result.latency()));
    }
    if (!result.hasLatency() && result.firstRecordMillis() >= 0) {
      line("  first record after %.1f ms", result.firstRecordMillis());
    }
    line("  longest gap %.1f ms", result.longestGapMillis());
    cpu(result.cpu(), result.bytes());
    out.flush();
  }

  private void latency(Percentiles latency) {
    line(
        "  latency, ms: mean %.2f, p50 %.2f, p90 %.2f, p95 %.2f, p99 %.2f, p99.9 %.2f, p99.99 %.2f,"
            + " max %.2f",
        latency.mean(),
        latency.p50(),
        latency.p90(),
        latency.p95(),
        latency.p99(),
        latency.p999(),
        latency.p9999(),
        latency.max());
  }

  /** Prints the CPU time, and the time per GB unless {@code bytes} is 0. */
  void cpu(CpuMeter.Usage cpu, long bytes) {
    line("  client CPU: %.2f s%s", cpu.clientSeconds(), perGb(cpu.clientSeconds(), bytes));
    if (!cpu.pids().isEmpty()) {
      line(
          "  node CPU: %.2f s%s; resident memory: %s MiB",
          cpu.nodesSeconds(),
          perGb(cpu.nodesSeconds(), bytes),
          cpu.nodesRssMib().stream()
              .map(mib -> SizeFormat.count(Math.round(mib)))
              .collect(Collectors.joining(", ")));
    }
  }

  private static String perGb(double seconds, long bytes) {
    return bytes == 0
        ? ""
        : String.format(Locale.ROOT, ", %.2f s per GB", CpuMeter.perGb(seconds, bytes));
  }

  @SuppressWarnings("AnnotateFormatMethod") // private, and all formats are literals
  private void line(String format, Object... values) {
    out.println(String.format(Locale.ROOT, format, values));
  }
}
