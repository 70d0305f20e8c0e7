package dev.funes.broker.cluster;

import dev.funes.broker.BrokerErrors;
import dev.funes.cluster.NodeEndpoint;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Rate-limits warnings about failed registrations to one per minute. Thread-safe. */
final class RegistrationWarnings {
  private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier nanoClock;
  private int failures;
  private @Nullable Long warnedNanos;

  RegistrationWarnings(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Counts a failed attempt. Returns the warning to log, or null if one was logged recently. */
  synchronized @Nullable String failed(NodeEndpoint self, Throwable failure) {
    failures++;
    long now = nanoClock.getAsLong();
    if (warnedNanos != null && now - warnedNanos < SILENCE_NANOS) {
      return null;
    }
    warnedNanos = now;
    Throwable cause = BrokerErrors.unwrap(failure);
    return ("node %s cannot register as %s with the cluster (attempt %d): %s. It will keep"
            + " retrying; until then the other nodes use its previous address."
            + " Check that it can reach the client ports of the other nodes"
            + " (funes cluster describe), and that 'id', 'host' and the ports in its"
            + " configuration are correct")
        .formatted(
            self.id(),
            self.clientAddress(),
            failures,
            cause.getMessage() == null ? cause.toString() : cause.getMessage());
  }
}
