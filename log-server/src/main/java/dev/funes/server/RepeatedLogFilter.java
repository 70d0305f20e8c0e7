package dev.funes.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Limits repeated warnings and errors of Ratis, which logs a failure again for every retry of the
 * leader. Messages are the same when they differ only in their numbers. {@code conf/logback.xml}
 * names this class.
 */
public final class RepeatedLogFilter extends Filter<ILoggingEvent> {

  static final long WINDOW_MILLIS = 60_000;
  static final int REPEATS_MAX = 2;
  private static final int KINDS_MAX = 1_000;

  /** Covers the raft group and the operation, and leaves out the list of entries after them. */
  private static final int COMPARED_CHARS = 64;

  /** Not the digits in the id of a raft group, which follow "group-" or other digits of it. */
  private static final Pattern NUMBER = Pattern.compile("(?<!group-)\\b\\d+");

  private final Map<String, Integer> counts = new HashMap<>();
  private long windowStartMillis;

  @Override
  public FilterReply decide(ILoggingEvent event) {
    if (!event.getLevel().isGreaterOrEqual(Level.WARN)
        || !event.getLoggerName().startsWith("org.apache.ratis.")) {
      return FilterReply.NEUTRAL;
    }
    return admit(kind(event), event.getTimeStamp()) ? FilterReply.NEUTRAL : FilterReply.DENY;
  }

  private synchronized boolean admit(String kind, long millis) {
    if (Math.abs(millis - windowStartMillis) >= WINDOW_MILLIS || counts.size() >= KINDS_MAX) {
      counts.clear();
      windowStartMillis = millis;
    }
    return counts.merge(kind, 1, Integer::sum) <= REPEATS_MAX;
  }

  private static String kind(ILoggingEvent event) {
    String text = NUMBER.matcher(String.valueOf(event.getFormattedMessage())).replaceAll("#");
    IThrowableProxy thrown = event.getThrowableProxy();
    return event.getLoggerName()
        + (thrown == null ? "" : thrown.getClassName())
        + text.substring(0, Math.min(text.length(), COMPARED_CHARS));
  }
}
