package dev.funes.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.funes.concurrent.TaskFailures;
import dev.funes.raft.FatalHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * Logs the same warning or error at most twice a minute, and then how many repeats it suppressed.
 * {@link LogMessageKind} defines which messages are the same. {@code conf/logback.xml} names this
 * class. Thread-safe.
 */
public final class RepeatedLogFilter extends Filter<ILoggingEvent> {
  static final long WINDOW_MILLIS = 60_000;
  static final int REPEATS_MAX = 2;
  static final int KINDS_MAX = 1_000;

  private static final long SWEEP_SECONDS = 5;
  private static final int QUOTED_CHARS_MAX = 300;
  private static final Marker SUMMARY = MarkerFactory.getDetachedMarker("SUPPRESSED");

  /** The occurrences of one kind of message since the first. */
  private static final class Window {
    private final String logger;
    private final Level level;
    private final long startMillis;
    private String latest = "";
    private long count;

    Window(ILoggingEvent first) {
      this.logger = first.getLoggerName();
      this.level = first.getLevel();
      this.startMillis = first.getTimeStamp();
    }
  }

  private final Map<String, Window> windows = new HashMap<>();
  private @Nullable Future<?> sweeps;

  @Override
  public FilterReply decide(ILoggingEvent event) {
    boolean isLimited =
        event.getLevel().isGreaterOrEqual(Level.WARN)
            && !event.getLoggerName().equals(FatalHandler.class.getName())
            && (event.getMarkerList() == null || !event.getMarkerList().contains(SUMMARY));
    return !isLimited || admit(LogMessageKind.of(event), event)
        ? FilterReply.NEUTRAL
        : FilterReply.DENY;
  }

  private synchronized boolean admit(String kind, ILoggingEvent event) {
    if (windows.size() >= KINDS_MAX && !windows.containsKey(kind)) {
      return true;
    }
    if (sweeps == null) {
      sweeps =
          getContext()
              .getScheduledExecutorService()
              .scheduleWithFixedDelay(
                  TaskFailures.reporting(
                      "summarize repeated log messages",
                      () -> endWindows(System.currentTimeMillis())),
                  SWEEP_SECONDS,
                  SWEEP_SECONDS,
                  TimeUnit.SECONDS);
    }
    Window window = windows.computeIfAbsent(kind, _ -> new Window(event));
    String message = String.valueOf(event.getFormattedMessage());
    window.latest = message.substring(0, Math.min(message.length(), QUOTED_CHARS_MAX));
    return ++window.count <= REPEATS_MAX;
  }

  /** Logs outside the lock, because an appender may block. */
  void endWindows(long nowMillis) {
    for (Window window : removeEnded(nowMillis)) {
      if (window.count > REPEATS_MAX) {
        long suppressed = window.count - REPEATS_MAX;
        String message =
            "suppressed %d %s in the last minute of: %s"
                .formatted(suppressed, suppressed == 1 ? "repeat" : "repeats", window.latest);
        ((LoggerContext) getContext())
            .getLogger(window.logger)
            .log(
                SUMMARY,
                getClass().getName(),
                Level.toLocationAwareLoggerInteger(window.level),
                message,
                null,
                null);
      }
    }
  }

  private synchronized List<Window> removeEnded(long nowMillis) {
    // The absolute value also ends a window after the clock was set back.
    Predicate<Window> isEnded = window -> Math.abs(nowMillis - window.startMillis) >= WINDOW_MILLIS;
    List<Window> ended = windows.values().stream().filter(isEnded).toList();
    windows.values().removeIf(isEnded);
    return ended;
  }

  @Override
  public synchronized void stop() {
    if (sweeps != null) {
      sweeps.cancel(false);
    }
    super.stop();
  }
}
