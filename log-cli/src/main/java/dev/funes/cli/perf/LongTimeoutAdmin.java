package dev.funes.cli.perf;

import dev.funes.cli.common.ConnectionOptions;
import dev.funes.client.Admin;
import java.time.Duration;

/** Opens admin clients with a long timeout, for requests such as creating 10,000 partitions. */
final class LongTimeoutAdmin {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private LongTimeoutAdmin() {}

  /** Probes with the normal timeout first, so that an unreachable cluster still fails fast. */
  static Admin open(ConnectionOptions connection) {
    try (Admin probe = connection.admin()) {
      var _ = probe.listTopics(); // It needs no permission.
    }
    return Admin.open(
        connection.config().requestTimeout(connection.timeout(TIMEOUT)).build(),
        connection.waiting());
  }
}
