package dev.funes.cli.cache;

import java.util.List;
import java.util.regex.Pattern;

/** Selects the lines of a failed training's output that explain the failure. */
final class TrainingLog {
  private static final int LINES_MAX = 30;

  /**
   * After a failure, the nodes log their shutdown, and the JVM still writes a cache and lists the
   * hundreds of classes that it skips. These lines and the stack frames would displace the cause.
   */
  private static final Pattern ROUTINE =
      Pattern.compile("^\\S+ INFO |^\\s+at |\\[warning *]\\[(aot|cds)\\S* *] Skipping ");

  private TrainingLog() {}

  static List<String> excerpt(String output) {
    List<String> lines = output.lines().filter(ROUTINE.asPredicate().negate()).toList();
    return lines.subList(Math.max(0, lines.size() - LINES_MAX), lines.size());
  }
}
