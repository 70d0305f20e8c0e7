package dev.funes.listener;

import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why connections were closed, at a rate that clients cannot raise. Thread-safe. */
public final class CloseLog {
  public static final int LINES_PER_WINDOW = 10;
  public static final long WINDOW_MILLIS = 60_000;

  private static final Logger LOG = LoggerFactory.getLogger(CloseLog.class);

  private final String protocol;
  private final InstantSource clock;
  private long windowStartMillis;
  private long count;

  public CloseLog(String protocol, InstantSource clock) {
    this.protocol = protocol;
    this.clock = clock;
  }

  /**
   * Logs one closed connection.
   *
   * @param clientId printable text; empty if unknown
   * @param cause an unexpected failure, or null
   */
  public synchronized void closed(
      String host, String clientId, String reason, @Nullable Throwable cause) {
    long now = clock.millis();
    if (Math.abs(now - windowStartMillis) >= WINDOW_MILLIS) {
      if (count > LINES_PER_WINDOW) {
        LOG.warn(
            "closed {} more {} connections without logging them",
            count - LINES_PER_WINDOW,
            protocol);
      }
      windowStartMillis = now;
      count = 0;
    }
    if (++count <= LINES_PER_WINDOW) {
      String client = clientId.isEmpty() ? host : host + " (client id \"" + clientId + "\")";
      LOG.warn("closed the {} connection from {}: {}", protocol, client, reason, cause);
    }
  }
}
