package dev.funes.log;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Records when each unit of a segment was last written or verified. A unit is the span between two
 * entries of the {@link OffsetIndex}. A recently marked unit is assumed to be in the page cache,
 * and is served unverified. Any other may have been corrupted on disk.
 *
 * <p>Only the appending thread calls {@link #written} and {@link #invalidate}. Concurrent updates
 * can lose a mark, which only causes an extra verification.
 */
final class CheckMarks {
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** At least the maximum age, so that a mark of 0 is expired from the start. */
  private static final int FIRST_TICK = 1 << 24;

  /** The longest validity of a mark: FIRST_TICK in milliseconds. */
  static final long AGE_MILLIS_MAX = 100L * FIRST_TICK;

  private static final long STARTED_NANOS = System.nanoTime();
  private static final int[] EMPTY = {};

  private volatile int[] ticks = EMPTY;
  private int writtenUnit; // Appending thread only.

  /**
   * @param activeUnit the partly filled unit in which appends continue; it counts as expired
   */
  CheckMarks(int activeUnit) {
    this.writtenUnit = activeUnit;
  }

  /** Returns the current time in ticks. */
  static int now() {
    return FIRST_TICK + (int) ((System.nanoTime() - STARTED_NANOS) / TICK_NANOS);
  }

  /** Records a write to a unit. A unit has the age of its first batch. */
  void written(int unit) {
    if (unit != writtenUnit) {
      writtenUnit = unit;
      checked(unit, now());
    }
  }

  /** Expires a unit's mark, because an unverified batch was added to it. */
  void invalidate(int unit) {
    writtenUnit = unit;
    checked(unit, 0);
  }

  /** Records that a unit was verified. */
  void checked(int unit, int tick) {
    int[] current = ticks;
    if (unit >= current.length) {
      current = Arrays.copyOf(current, Math.max(unit + 1, current.length * 2));
      current[unit] = tick;
      ticks = current;
    } else {
      current[unit] = tick;
    }
  }

  /** Returns the first expired unit from {@code first} to {@code last}, or {@code last + 1}. */
  int firstExpired(int first, int last, int now, long ageMillis) {
    int[] current = ticks;
    long oldest = now - TimeUnit.MILLISECONDS.toNanos(ageMillis) / TICK_NANOS;
    int unit = first;
    int known = Math.min(last, current.length - 1);
    while (unit <= known && current[unit] > oldest) {
      unit++;
    }
    return unit;
  }

  void clear() {
    ticks = EMPTY;
  }
}
