package dev.funes.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The names of a partition's files, and the lock on their length. */
final class SegmentFiles {
  private static final String LOG = ".log";
  private static final String INDEX = ".index";
  private static final int DIGITS = 20;

  private static final Object[] LENGTH_LOCKS = new Object[64];

  static {
    Arrays.setAll(LENGTH_LOCKS, _ -> new Object());
  }

  private SegmentFiles() {}

  /**
   * Held by whoever writes to a file ahead of its {@link Segment}, and by whoever makes it shorter
   * or puts another one in its place.
   */
  static Object lengthLock(Path log) {
    return LENGTH_LOCKS[Math.floorMod(log.hashCode(), LENGTH_LOCKS.length)];
  }

  static Path log(Path directory, long baseOffset) {
    String digits = Long.toString(baseOffset);
    return directory.resolve("0".repeat(DIGITS - digits.length()) + digits + LOG);
  }

  static Path indexOf(Path log) {
    return log.resolveSibling(log.getFileName().toString().substring(0, DIGITS) + INDEX);
  }

  /**
   * The base offset that a log file is named by. Throws IllegalArgumentException for any other
   * file.
   */
  static long baseOffset(Path log) {
    String name = log.getFileName().toString();
    if (!isSegmentFile(name) || !name.endsWith(LOG)) {
      throw new IllegalArgumentException(
          log + " is not a segment file name: expected 20 digits followed by .log");
    }
    return Long.parseLong(name.substring(0, DIGITS));
  }

  static boolean isLog(Path file) {
    return file.getFileName().toString().endsWith(LOG);
  }

  /** The log files of a directory in offset order. */
  static List<Path> logs(Path directory) throws IOException {
    return all(directory).stream()
        .filter(SegmentFiles::isLog)
        .sorted(Comparator.comparingLong(SegmentFiles::baseOffset))
        .toList();
  }

  /** The log and index files of a directory. */
  static List<Path> all(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      files.filter(file -> isSegmentFile(file.getFileName().toString())).forEach(found::add);
    }
    return found;
  }

  private static boolean isSegmentFile(String name) {
    return name.matches("0\\d{19}\\.(log|index)");
  }
}
