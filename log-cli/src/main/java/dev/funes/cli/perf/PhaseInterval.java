package dev.funes.cli.perf;

/**
 * The measurements of one reporting interval. Times are relative to the start of the phase.
 *
 * @param bytes total size of keys and values
 */
record PhaseInterval(
    double fromSeconds, double toSeconds, long records, long bytes, Percentiles latency) {
  double recordsPerSecond() {
    return records / length();
  }

  double bytesPerSecond() {
    return bytes / length();
  }

  private double length() {
    return Math.max(toSeconds - fromSeconds, 1e-9);
  }
}
