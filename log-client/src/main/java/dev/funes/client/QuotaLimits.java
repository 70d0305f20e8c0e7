package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * The limits of a principal on each node. A null limit is not set, so the default quota applies. In
 * {@link SecurityAdmin#alterQuota}, null leaves a limit unchanged and 0 removes it.
 */
public record QuotaLimits(
    @Nullable Long produceBytesPerSecond,
    @Nullable Long fetchBytesPerSecond,
    @Nullable Integer connections) {
  /** No limit is set. */
  public static final QuotaLimits NONE = new QuotaLimits(null, null, null);

  /** Returns a copy with this limit for appends. */
  public QuotaLimits withProduceBytesPerSecond(long bytes) {
    return new QuotaLimits(bytes, fetchBytesPerSecond, connections);
  }

  /** Returns a copy with this limit for fetches. */
  public QuotaLimits withFetchBytesPerSecond(long bytes) {
    return new QuotaLimits(produceBytesPerSecond, bytes, connections);
  }

  /** Returns a copy with this limit for connections. */
  public QuotaLimits withConnections(int count) {
    return new QuotaLimits(produceBytesPerSecond, fetchBytesPerSecond, count);
  }
}
