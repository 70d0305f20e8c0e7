package dev.funes.schema.common;

import dev.funes.schema.LimitException;
import dev.funes.schema.SchemaLimits;
import java.util.concurrent.TimeUnit;

/**
 * Limits the work for one value or schema. Steps are counted, so every node reaches the same
 * result. A time limit covers the steps inside libraries that take longer than they are charged.
 * One thread uses an instance.
 */
public final class WorkBudget {
  private static final long STEPS_BASE = 50_000;
  private static final long STEPS_PER_BYTE = 100;
  private static final long STEPS_MAX = 5_000_000;
  private static final long VALUE_SECONDS_MAX = 2;
  private static final long SCHEMA_SECONDS_MAX = 10;

  private final long stepsMax;
  private final long secondsMax;
  private final long stepsBetweenClockReads;
  private long steps;
  private long nextClockRead;
  private long startNanos;
  private boolean started;
  private int items;

  private WorkBudget(long stepsMax, long secondsMax, long stepsBetweenClockReads) {
    this.stepsMax = stepsMax;
    this.secondsMax = secondsMax;
    this.stepsBetweenClockReads = stepsBetweenClockReads;
    // Most values are done before the first read, so a pause of the JVM cannot reject them.
    this.nextClockRead = stepsBetweenClockReads;
  }

  public static WorkBudget forValue(int bytes) {
    if (bytes > SchemaLimits.VALUE_BYTES_MAX) {
      throw new LimitException(
          "the value is larger than " + SchemaLimits.VALUE_BYTES_MAX + " bytes");
    }
    // One step may read the whole value, so larger values need more frequent reads of the clock.
    return new WorkBudget(
        Math.min(STEPS_MAX, STEPS_BASE + STEPS_PER_BYTE * bytes),
        VALUE_SECONDS_MAX,
        Math.clamp(SchemaLimits.VALUE_BYTES_MAX / (bytes + 1), 1, 4096));
  }

  public static WorkBudget forSchema() {
    return new WorkBudget(STEPS_MAX, SCHEMA_SECONDS_MAX, 4096);
  }

  public long steps() {
    return steps;
  }

  public void spend(long cost) {
    steps += cost;
    if (steps > stepsMax) {
      throw new LimitException("the check exceeds the work limit of " + stepsMax + " steps");
    }
    if (steps >= nextClockRead) {
      nextClockRead = steps + stepsBetweenClockReads;
      long now = System.nanoTime();
      if (!started) {
        started = true;
        startNanos = now;
      } else if (now - startNanos > TimeUnit.SECONDS.toNanos(secondsMax)) {
        throw new LimitException("the check exceeds the time limit of " + secondsMax + " s");
      }
    }
  }

  /** Counts a field or item that is inside {@code depth} others. */
  public void item(int depth) {
    if (depth > SchemaLimits.DEPTH_MAX) {
      throw tooDeep();
    }
    if (++items > SchemaLimits.ITEMS_MAX) {
      throw tooManyItems();
    }
    spend(1);
  }

  public static LimitException tooDeep() {
    return new LimitException("the nesting is deeper than " + SchemaLimits.DEPTH_MAX + " levels");
  }

  static LimitException tooManyItems() {
    return new LimitException(
        "there are more than " + SchemaLimits.ITEMS_MAX + " fields and items");
  }
}
