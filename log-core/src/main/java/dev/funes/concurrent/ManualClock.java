package dev.funes.concurrent;

import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A clock for tests and simulations. Time passes only in {@link #advance}, which runs the tasks
 * that become due, so a run depends only on its seed. Not thread-safe.
 */
public final class ManualClock implements TaskClock {
  private record Timer(long dueNanos, long serial, Runnable task) {}

  private final NavigableSet<Timer> timers =
      new TreeSet<>(Comparator.comparingLong(Timer::dueNanos).thenComparingLong(Timer::serial));
  private final SplittableRandom random;
  private long nowNanos;
  private long nextSerial;

  public ManualClock(long seed) {
    this.random = new SplittableRandom(seed);
  }

  @Override
  public long nanos() {
    return nowNanos;
  }

  /** Tasks that are due at the same time run in the order of these calls. */
  @Override
  public Scheduler.Task schedule(long delayNanos, Runnable task) {
    Timer timer = new Timer(nowNanos + Math.max(0, delayNanos), nextSerial++, task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  @Override
  public int jitter(int bound) {
    return random.nextInt(bound);
  }

  /** Runs each task at its time, including those that the tasks schedule. */
  public void advance(Duration duration) {
    long endNanos = nowNanos + duration.toNanos();
    while (!timers.isEmpty() && timers.first().dueNanos <= endNanos) {
      Timer next = timers.removeFirst();
      nowNanos = next.dueNanos;
      next.task.run();
    }
    nowNanos = endNanos;
  }
}
