package dev.funes.client;

/** Determines when a subscribed consumer commits offsets. */
public enum Delivery {
  /**
   * Commits after processing. The records of a poll count as processed when the next poll begins.
   * They are committed at most once per {@link GroupOptions#commitInterval()}, and also before a
   * partition is revoked and on {@link Consumer#close()}. After a crash, records may be
   * redelivered, but none are skipped. The default.
   */
  AT_LEAST_ONCE,
  /**
   * Commits before a poll returns its records, which costs one round trip per poll. After a crash,
   * records may be skipped, but none are redelivered.
   */
  AT_MOST_ONCE,
  /** Commits only when the application calls {@link Consumer#commit()}. */
  MANUAL
}
