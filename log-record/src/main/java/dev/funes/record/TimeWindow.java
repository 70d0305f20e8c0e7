package dev.funes.record;

import org.jspecify.annotations.Nullable;

/**
 * The timestamps from one time up to, but not including, another, in epoch milliseconds.
 *
 * @param untilMillis {@code Long.MAX_VALUE} for no limit
 */
public record TimeWindow(long fromMillis, long untilMillis) {
  public static final TimeWindow ALL = new TimeWindow(Long.MIN_VALUE, Long.MAX_VALUE);

  /** A null bound does not limit the window. */
  public static TimeWindow of(@Nullable Long fromMillis, @Nullable Long untilMillis) {
    return new TimeWindow(
        fromMillis == null ? Long.MIN_VALUE : fromMillis,
        untilMillis == null ? Long.MAX_VALUE : untilMillis);
  }

  public boolean isAll() {
    return equals(ALL);
  }

  public boolean contains(long millis) {
    return overlaps(millis, millis);
  }

  /** True if the window has a time from one to another, both included. */
  public boolean overlaps(long minMillis, long maxMillis) {
    return maxMillis >= fromMillis && (minMillis < untilMillis || untilMillis == Long.MAX_VALUE);
  }
}
