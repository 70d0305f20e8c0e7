package dev.funes.kafka.transport;

import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why connections were closed, at a rate that clients cannot raise. Thread-safe. */
final class CloseLog {
  static final int LINES_PER_WINDOW = 10;
  static final long WINDOW_MILLIS = 60_000;

  private static final Logger LOG = LoggerFactory.getLogger(CloseLog.class);

  private final InstantSource clock;
  private long windowStartMillis;
  private long count;

  CloseLog(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * @param clientId printable text; empty if unknown
   * @param cause an unexpected failure, or null
   */
  synchronized void closed(String host, String clientId, String reason, @Nullable Throwable cause) {
    long now = clock.millis();
    if (Math.abs(now - windowStartMillis) >= WINDOW_MILLIS) {
      if (count > LINES_PER_WINDOW) {
        LOG.warn("closed {} more Kafka connections without logging them", count - LINES_PER_WINDOW);
      }
      windowStartMillis = now;
      count = 0;
    }
    if (++count <= LINES_PER_WINDOW) {
      String client = clientId.isEmpty() ? host : host + " (client id \"" + clientId + "\")";
      LOG.warn("closed the Kafka connection from {}: {}", client, reason, cause);
    }
  }
}
