package dev.funes.cli.node;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards java.util.logging to the node's log, so that its format and rate limit apply. */
final class Slf4jHandler extends Handler {
  private static final Pattern UNRESOLVED = Pattern.compile("Unable to resolve host ([\\w.-]+)");

  private final SimpleFormatter formatter = new SimpleFormatter();

  @Override
  public void publish(LogRecord record) {
    Logger log = LoggerFactory.getLogger(String.valueOf(record.getLoggerName()));
    String message = withoutLookupTrace(String.valueOf(formatter.formatMessage(record)));
    int level = record.getLevel().intValue();
    if (level >= Level.SEVERE.intValue()) {
      log.error(message, record.getThrown());
    } else if (level >= Level.WARNING.intValue()) {
      log.warn(message, record.getThrown());
    } else {
      log.info(message, record.getThrown());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}

  /**
   * gRPC puts a stack trace into the text. A name that does not resolve is normal while a container
   * is down.
   */
  private static String withoutLookupTrace(String message) {
    Matcher host = UNRESOLVED.matcher(message);
    return host.find() ? "the name " + host.group(1) + " does not resolve" : message;
  }
}
