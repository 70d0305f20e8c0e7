package dev.funes.chaos.scenario;

import dev.funes.chaos.cluster.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Measures how busy the machine is, with all its processes. */
final class MachineCpu {
  private static final int IDLE = 3;
  private static final int IO_WAIT = 4;

  /** The columns after these repeat the time of guests. */
  private static final int COLUMNS = 8;

  private MachineCpu() {}

  /** Waits, and returns the percentage of that time in which the cores were not idle. */
  static double busyPercent(long millis) throws IOException {
    long[] before = ticks();
    Shell.pause(millis);
    long[] after = ticks();
    long idle = after[IDLE] + after[IO_WAIT] - before[IDLE] - before[IO_WAIT];
    return 100 - 100.0 * idle / (LongStream.of(after).sum() - LongStream.of(before).sum());
  }

  private static long[] ticks() throws IOException {
    String allCores = Files.readAllLines(Path.of("/proc/stat")).getFirst();
    return Stream.of(allCores.split(" +", -1))
        .skip(1)
        .limit(COLUMNS)
        .mapToLong(Long::parseLong)
        .toArray();
  }
}
