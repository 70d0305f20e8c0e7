package dev.funes.server.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.layout.TTLLLayout;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import java.util.List;
import org.slf4j.ILoggerFactory;

/**
 * Sets log levels for a project that has no Logback configuration, where Logback would print every
 * DEBUG event. Thread-safe.
 */
final class DefaultLogLevels {
  private DefaultLogLevels() {}

  static void applyUnlessConfigured(ILoggerFactory loggers) {
    if (loggers.getClass().getName().equals("ch.qos.logback.classic.LoggerContext")) {
      Logback.apply(loggers);
    }
  }

  /** A separate class, because a project may exclude Logback. */
  private static final class Logback {
    static void apply(ILoggerFactory loggers) {
      LoggerContext context = (LoggerContext) loggers;
      Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
      if (isFallback(root)) {
        root.setLevel(Level.INFO);
        for (String name : List.of("dev.funes", "org.apache.ratis", "org.apache.kafka")) {
          Logger logger = context.getLogger(name);
          if (logger.getLevel() == null) {
            logger.setLevel(Level.WARN);
          }
        }
      }
    }

    /** Recognizes what Logback's BasicConfigurator sets up. */
    private static boolean isFallback(Logger root) {
      return Level.DEBUG.equals(root.getLevel())
          && root.getAppender("console") instanceof ConsoleAppender<?> console
          && console.getEncoder() instanceof LayoutWrappingEncoder<?> encoder
          && encoder.getLayout() instanceof TTLLLayout;
    }
  }
}
