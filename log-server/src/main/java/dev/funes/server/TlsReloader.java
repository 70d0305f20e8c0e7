package dev.funes.server;

import dev.funes.broker.cluster.SecurityStatus;
import dev.funes.security.tls.NodeTls;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a node's TLS files when they change, and repeats its security warnings once a day. It has
 * its own thread, because a read may block.
 */
final class TlsReloader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TlsReloader.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("funes-tls-reload").daemon().factory());

  void start(NodeTls tls, SecurityStatus status) {
    long millis = INTERVAL.toMillis();
    var _ = thread.scheduleWithFixedDelay(() -> reload(tls), millis, millis, TimeUnit.MILLISECONDS);
    var _ =
        thread.scheduleWithFixedDelay(
            () -> status.warnings().forEach(LOG::warn), 1, 1, TimeUnit.DAYS);
  }

  private static void reload(NodeTls tls) {
    try {
      tls.reloadIfChanged();
    } catch (RuntimeException e) {
      LOG.warn("failed to reload the TLS files", e);
    }
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
