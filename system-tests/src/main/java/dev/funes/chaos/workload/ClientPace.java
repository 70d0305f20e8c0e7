package dev.funes.chaos.workload;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;

/**
 * Keeps one client at a rate of records or bytes. After a stall it makes up for one second at most.
 * Not thread-safe.
 */
final class ClientPace {
  private static final long BEHIND_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  private static final int PAUSE_SECONDS_MAX = 2;
  private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  private final DoubleSupplier unitsPerSecond;
  private long nextNanos = System.nanoTime();

  ClientPace(double unitsPerSecond) {
    this(() -> unitsPerSecond);
  }

  ClientPace(DoubleSupplier unitsPerSecond) {
    this.unitsPerSecond = unitsPerSecond;
  }

  /** Limits the size of a burst, because C12 cannot tell the pause before it from a stall. */
  int burstMax(int units) {
    return Math.clamp((long) (unitsPerSecond.getAsDouble() * PAUSE_SECONDS_MAX), 1, units);
  }

  /** Waits until so many units are due, or it is stopped. */
  void await(int units, BooleanSupplier stopped) {
    long now = System.nanoTime();
    nextNanos = Math.max(nextNanos, now - BEHIND_NANOS_MAX);
    double nanosPerUnit =
        TimeUnit.SECONDS.toNanos(1) / Math.max(unitsPerSecond.getAsDouble(), 0.01);
    nextNanos += (long) (units * nanosPerUnit);
    while (!stopped.getAsBoolean()) {
      long left = nextNanos - System.nanoTime();
      if (left <= 0) {
        return;
      }
      LockSupport.parkNanos(Math.min(left, WAIT_NANOS_MAX));
    }
  }
}
