package dev.funes.server;

import dev.funes.broker.cluster.SecurityStatus;
import dev.funes.concurrent.Scheduler;
import dev.funes.security.tls.NodeTls;
import java.time.Duration;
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

  private final Scheduler thread = new Scheduler("funes-tls-reload");

  void start(NodeTls tls, SecurityStatus status) {
    long millis = INTERVAL.toMillis();
    thread.every("reload TLS files", millis, tls::reloadIfChanged);
    thread.every(
        "log security warnings",
        TimeUnit.DAYS.toMillis(1),
        () -> status.warnings().forEach(LOG::warn));
  }

  @Override
  public void close() {
    thread.shutdown();
  }
}
