package dev.funes.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which log messages repeat each other. They may differ in numbers that change with every
 * attempt, but not in their words or in a number that may identify a node, a Raft group or a file.
 */
final class LogMessageKind {
  private static final int COMPARED_CHARS_MAX = 2_000;

  private static final Pattern VARYING =
      Pattern.compile(
          String.join(
              "|",
              // Durations, sizes and counts.
              "\\b\\d[\\d.,]*+(?= ?(?:ns|ms|s|seconds|bytes|entries|times|more)\\b)",
              // Positions in a Raft log, and the ids of calls.
              "(?<=(?:[iI]ndex|term|attempt|cid|callId|seq|Count|Time)[ =:]|#)\\d+",
              // The number of a gRPC channel, which is replaced when it fails.
              "(?<=Channel<)\\d+",
              // The port of a client.
              "(?<=(?:remote=|from |with )/[\\d.]{7,15}:)\\d+"));

  /** Ratis names the node, the Raft group and the operation, and then lists entries like this. */
  private static final String RATIS_ENTRY = "(t:";

  private LogMessageKind() {}

  static String of(ILoggingEvent event) {
    StringBuilder kind =
        new StringBuilder(event.getLoggerName()).append('\n').append(event.getLevel());
    kind.append('\n').append(stable(event.getFormattedMessage()));
    IThrowableProxy thrown = event.getThrowableProxy();
    for (; thrown != null && kind.length() < 2 * COMPARED_CHARS_MAX; thrown = thrown.getCause()) {
      kind.append('\n').append(thrown.getClassName()).append(stable(thrown.getMessage()));
    }
    return kind.toString();
  }

  private static String stable(@Nullable String message) {
    String text = String.valueOf(message);
    int entry = text.indexOf(RATIS_ENTRY);
    int end = Math.min(entry < 0 ? text.length() : entry, COMPARED_CHARS_MAX);
    return VARYING.matcher(text.substring(0, end)).replaceAll("#");
  }
}
