package dev.funes.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names of a partition's files, and the lock on their length. */
final class SegmentFiles {
  private static final String LOG = ".log";
  private static final String INDEX = ".index";
  private static final String STAGING = ".staged";
  private static final int DIGITS = 20;

  /**
   * The base offset, and for a rewritten segment its generation. Kafka's tools read the offset up
   * to the first dot.
   */
  private static final Pattern NAME =
      Pattern.compile("0\\d{19}(\\.[1-9]\\d{0,17})?\\.(log|index|staged)");

  private static final Object[] LENGTH_LOCKS = new Object[64];

  static {
    Arrays.setAll(LENGTH_LOCKS, _ -> new Object());
  }

  private SegmentFiles() {}

  /**
   * Returns the lock that must be held to write beyond the end of a {@link Segment}, or to truncate
   * or replace its file.
   */
  static Object lengthLock(Path log) {
    return LENGTH_LOCKS[Math.floorMod(log.hashCode(), LENGTH_LOCKS.length)];
  }

  /** The file of a segment as it was appended. */
  static Path log(Path directory, long baseOffset) {
    return directory.resolve(name(baseOffset, 0));
  }

  static Path log(Path directory, SegmentPosition segment) {
    return directory.resolve(name(segment.baseOffset(), segment.generation()));
  }

  static String name(long baseOffset, long generation) {
    return padded(baseOffset) + (generation == 0 ? "" : "." + generation) + LOG;
  }

  /** The file of a {@link StagedSegment}. */
  static Path staging(Path directory, long baseOffset) {
    return directory.resolve(padded(baseOffset) + STAGING);
  }

  /** The name that a rewritten segment had before its swap. */
  static Path stagingOf(Path log) {
    return log.resolveSibling(padded(baseOffset(log)) + STAGING);
  }

  private static String padded(long baseOffset) {
    String digits = Long.toString(baseOffset);
    return "0".repeat(DIGITS - digits.length()) + digits;
  }

  static Path indexOf(Path log) {
    return log.resolveSibling(stem(log) + INDEX);
  }

  private static String stem(Path log) {
    String name = log.getFileName().toString();
    return name.substring(0, name.length() - LOG.length());
  }

  /** The generation that a log file is named by; 0 if it has none. */
  static long generation(Path log) {
    String stem = stem(log);
    return stem.length() == DIGITS ? 0 : Long.parseLong(stem.substring(DIGITS + 1));
  }

  /**
   * The base offset that a log file is named by. Throws IllegalArgumentException for any other
   * file.
   */
  static long baseOffset(Path log) {
    if (!isLog(log)) {
      throw new IllegalArgumentException(
          log
              + " is not a segment file name: expected 20 digits followed by .log or .GENERATION.log");
    }
    return Long.parseLong(stem(log), 0, DIGITS, 10);
  }

  static boolean isLog(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.endsWith(LOG) && isSegmentFile(name);
  }

  /** The log files of a directory in offset order, then by generation. */
  static List<Path> logs(Path directory) throws IOException {
    return all(directory).stream()
        .filter(SegmentFiles::isLog)
        .sorted(
            Comparator.comparingLong(SegmentFiles::baseOffset)
                .thenComparingLong(SegmentFiles::generation))
        .toList();
  }

  /** The log, index and staging files of a directory. */
  static List<Path> all(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      files.filter(file -> isSegmentFile(file.getFileName().toString())).forEach(found::add);
    }
    return found;
  }

  private static boolean isSegmentFile(String name) {
    return NAME.matcher(name).matches();
  }
}
