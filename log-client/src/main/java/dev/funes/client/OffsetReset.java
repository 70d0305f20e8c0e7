package dev.funes.client;

/**
 * Determines what a consumer does when its position is outside the log, for example because of
 * retention, or when its topic was deleted and re-created.
 */
public enum OffsetReset {
  /** {@link Consumer#poll} throws an {@link OffsetOutOfRangeException}. The default. */
  ERROR,
  /** The consumer continues at the oldest retained record. */
  START,
  /** The consumer continues at the end of the log. */
  END
}
