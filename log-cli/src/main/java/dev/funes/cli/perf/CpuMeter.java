package dev.funes.cli.perf;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the CPU time of this process, and the CPU time and memory of node processes. The kernel
 * reports CPU time in units of 10 ms. Not thread-safe.
 */
final class CpuMeter {
  private static final double NANOS = 1e9;

  /**
   * Resource usage during the measurement.
   *
   * @param nodesRssMib resident memory of each node at the end; empty if /proc is unavailable
   */
  record Usage(
      double clientSeconds, double nodesSeconds, List<Long> pids, List<Double> nodesRssMib) {}

  /** A process and its last sample, which is kept because the process may exit during the run. */
  private static final class Watched {
    final ProcessHandle process;
    double startSeconds;
    double seconds;
    double rssMib;

    Watched(ProcessHandle process) {
      this.process = process;
    }

    void sample() {
      seconds = cpuSeconds(process, seconds);
      rssMib = residentMib(process.pid(), rssMib);
    }
  }

  private final Watched self = new Watched(ProcessHandle.current());
  private final List<Watched> nodes = new ArrayList<>();

  /** Throws a {@link CommandFailure} if one of the processes does not exist. */
  CpuMeter(List<Long> pids) {
    for (long pid : pids) {
      nodes.add(
          new Watched(
              ProcessHandle.of(pid)
                  .filter(process -> process.info().totalCpuDuration().isPresent())
                  .orElseThrow(() ->
                      new CommandFailure(
                          ExitCode.NOT_FOUND,
                          "--pid: process "
                              + pid
                              + " does not exist, or its CPU time is not readable"))));
    }
  }

  void start() {
    begin(self);
    nodes.forEach(CpuMeter::begin);
  }

  private static void begin(Watched watched) {
    watched.sample();
    watched.startSeconds = watched.seconds;
  }

  /** Takes a sample. If a process exits later, its last sample is used. */
  void sample() {
    self.sample();
    nodes.forEach(Watched::sample);
  }

  /** Returns the usage between the start and the last sample. */
  Usage used() {
    return new Usage(
        since(self),
        nodes.stream().mapToDouble(CpuMeter::since).sum(),
        nodes.stream().map(node -> node.process.pid()).toList(),
        nodes.stream().map(node -> node.rssMib).filter(mib -> mib > 0).toList());
  }

  /** CPU seconds per 1e9 bytes. */
  static double perGb(double seconds, long bytes) {
    return seconds / (bytes / 1e9);
  }

  private static double since(Watched watched) {
    return watched.seconds - watched.startSeconds;
  }

  private static double cpuSeconds(ProcessHandle process, double lastSeen) {
    // On Linux, the JDK reads this from /proc/PID/stat.
    return process.info().totalCpuDuration().map(Duration::toNanos).map(n -> n / NANOS).stream()
        .mapToDouble(Double::doubleValue)
        .filter(seconds -> seconds >= lastSeen)
        .findFirst()
        .orElse(lastSeen);
  }

  private static double residentMib(long pid, double lastSeen) {
    try {
      for (String line : Files.readAllLines(Path.of("/proc", Long.toString(pid), "status"))) {
        if (line.startsWith("VmRSS:")) {
          return Long.parseLong(line.replaceAll("\\D", "")) / 1024.0;
        }
      }
    } catch (IOException e) {
      // The process has exited, or this is not Linux.
      return lastSeen;
    }
    return lastSeen;
  }
}
