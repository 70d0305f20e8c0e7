package dev.funes.chaos.fault;

import dev.funes.chaos.cluster.ChaosCluster;
import dev.funes.chaos.cluster.ChaosNode;
import dev.funes.chaos.cluster.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Shifts and measures the wall clocks of nodes, with libfaketime. The nodes must be started with
 * {@link #environment}. Their monotonic clocks stay right.
 */
public final class WallClocks {
  /** A running process has read a new offset after this time. */
  static final long APPLIED_MILLIS = 2_100;

  private static final long TOLERANCE_SECONDS = 60;
  private static final List<Path> LIBRARIES =
      List.of(
          Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1"),
          Path.of("/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1"));
  private static final String CACHE_SECONDS = "FAKETIME_CACHE_DURATION";
  private static final Pattern DUMP_TIME =
      Pattern.compile("(?m)^(\\d{4}-\\d{2}-\\d{2} \\d{2}:\\d{2}:\\d{2})\nFull thread dump");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  private WallClocks() {}

  /** Returns the nodes' environment variables; empty if libfaketime is missing. */
  public static Map<String, String> environment() {
    return LIBRARIES.stream()
        .filter(Files::exists)
        .findFirst()
        .map(library ->
            Map.of(
                "LD_PRELOAD",
                library.toString(),
                "FAKETIME_TIMESTAMP_FILE",
                "{home}/clock",
                // Otherwise every clock call reads the file, hundreds of thousands of times a
                // second.
                CACHE_SECONDS,
                "1",
                // Real monotonic clocks do not jump.
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                // Otherwise the JVM's timed waits return at once and its timers spin.
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0"))
        .orElse(Map.of());
  }

  /** Returns whether the clocks of this cluster's nodes can be shifted. */
  public static boolean areAdjustable(ChaosCluster cluster) {
    return cluster.options().environment().containsKey(CACHE_SECONDS);
  }

  static Optional<String> unsupportedReason(ChaosCluster cluster) {
    return areAdjustable(cluster) ? Optional.empty() : Optional.of("libfaketime is not installed");
  }

  /** Sets the offset of a node's clock from the right time, also for its later processes. */
  static void shift(ChaosNode node, long seconds) throws IOException {
    // A rename, so that no process reads a partly written file.
    Path next = node.log().resolveSibling("clock.next");
    Files.writeString(next, (seconds < 0 ? "" : "+") + seconds);
    Files.move(next, next.resolveSibling("clock"), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Throws unless a measured offset is close to the one that was set. */
  static void requireOffset(ChaosNode node, long measuredSeconds, long seconds)
      throws NoEvidenceException {
    if (Math.abs(measuredSeconds - seconds) > TOLERANCE_SECONDS) {
      throw new NoEvidenceException(
          "the clock of node %d was off by %d s, not %d"
              .formatted(node.id(), measuredSeconds, seconds));
    }
  }

  /** Measures the offset that any process with the node's environment sees. */
  static long secondsOffInEnvironment(ChaosCluster cluster, ChaosNode node) throws IOException {
    List<String> command = new ArrayList<>(List.of("env"));
    String home = String.valueOf(node.log().getParent());
    cluster
        .options()
        .environment()
        .forEach((key, value) -> command.add(key + "=" + value.replace("{home}", home)));
    command.addAll(List.of("date", "+%s"));
    return Long.parseLong(Shell.must(command, "").strip()) - Instant.now().getEpochSecond();
  }

  /** Measures the offset from a line that the node has just logged. */
  static long secondsOffInLog(String line) {
    return Duration.between(Instant.now(), Instant.parse(line.split(" ", 2)[0])).toSeconds();
  }

  /** Measures the clock offset from the timestamp of a SIGQUIT thread dump. */
  static long secondsOffInThreadDump(ChaosNode node) throws IOException {
    long from = node.logPosition();
    node.signal("QUIT");
    for (int attempt = 0; attempt < 100; attempt++) {
      Shell.pause(100);
      Matcher matcher = DUMP_TIME.matcher(node.logSince(from));
      if (matcher.find()) {
        LocalDateTime logged = LocalDateTime.parse(matcher.group(1), TIME);
        return Duration.between(LocalDateTime.now(ZoneId.systemDefault()), logged).toSeconds();
      }
    }
    throw new NoEvidenceException("the node did not log its time");
  }
}
