package dev.funes.server.grpc.transport;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap of the parsed requests that calls hold. One principal gets at most half of it,
 * and small requests always pass. Thread-safe.
 */
final class RequestMemory {
  static final long PRINCIPAL_BYTES_MAX = 64 << 20;
  static final int UNCOUNTED_BYTES_MAX = 16 << 10;
  private static final long BYTES_MAX = 2 * PRINCIPAL_BYTES_MAX;
  private static final int RETRY_MILLIS = 200;

  private final Map<String, Long> byPrincipal = new HashMap<>();
  private long total;

  /** Returns the release, which may run repeatedly. Throws {@link BrokerException} at a limit. */
  synchronized Runnable reserve(String principal, long bytes) {
    if (total + bytes > BYTES_MAX
        || byPrincipal.getOrDefault(principal, 0L) + bytes > PRINCIPAL_BYTES_MAX) {
      String message =
          "large requests in flight may take %d bytes on this node, and %d for one principal"
              .formatted(BYTES_MAX, PRINCIPAL_BYTES_MAX);
      throw new BrokerException(BrokerErrors.retry(message, RETRY_MILLIS));
    }
    add(principal, bytes);
    AtomicLong held = new AtomicLong(bytes);
    return () -> add(principal, -held.getAndSet(0));
  }

  private synchronized void add(String principal, long bytes) {
    total += bytes;
    byPrincipal.merge(principal, bytes, Long::sum);
    byPrincipal.remove(principal, 0L);
  }
}
