package dev.funes.client;

/**
 * What a consumer does when its position is outside the log, for example because of retention, or
 * when its topic was deleted and re-created.
 */
public enum OffsetReset {
  /** {@link Consumer#poll} throws an {@link OffsetOutOfRangeException}. */
  ERROR,
  /** It goes on at the first offset that is still there. */
  START,
  /** It goes on with what comes next. */
  END
}
