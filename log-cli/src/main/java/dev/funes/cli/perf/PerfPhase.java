package dev.funes.cli.perf;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** One phase of a run: the warm-up or the measurement. Thread-safe. */
final class PerfPhase {
  /** The duration of a phase without a time limit. */
  static final long ENDLESS_NANOS = Long.MAX_VALUE / 4;

  private final long id = ThreadLocalRandom.current().nextLong();
  private final boolean isWarmUp;
  private final PerfClock clock;
  private final long startNanos;
  private final long durationNanos;
  private final long recordsMax;
  private final AtomicLong claimed = new AtomicLong();
  private final PhaseRecording recording;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private volatile boolean stopped;

  private PerfPhase(PerfClock clock, boolean isWarmUp, long durationNanos, long recordsMax) {
    this.clock = clock;
    this.isWarmUp = isWarmUp;
    this.durationNanos = durationNanos;
    this.recordsMax = recordsMax;
    this.startNanos = clock.nanoTime();
    this.recording = new PhaseRecording(startNanos);
  }

  /** Starts a warm-up phase now. */
  static PerfPhase warmUp(PerfClock clock, long durationNanos) {
    return new PerfPhase(clock, true, durationNanos, Long.MAX_VALUE);
  }

  /** Starts a measured phase now. The record limit applies to all workers together. */
  static PerfPhase measured(PerfClock clock, long durationNanos, long recordsMax) {
    return new PerfPhase(clock, false, durationNanos, recordsMax);
  }

  boolean isWarmUp() {
    return isWarmUp;
  }

  /** Returns a random id that distinguishes this phase's records from others in the topic. */
  long id() {
    return id;
  }

  PerfClock clock() {
    return clock;
  }

  long startNanos() {
    return startNanos;
  }

  long durationNanos() {
    return durationNanos;
  }

  PhaseRecording recording() {
    return recording;
  }

  /** Returns one worker's share of the record limit. The first workers take the remainder. */
  long recordsMax(int workers, int worker) {
    return recordsMax == Long.MAX_VALUE
        ? Long.MAX_VALUE
        : recordsMax / workers + (worker < recordsMax % workers ? 1 : 0);
  }

  /** Counts records against the limit and returns how many of them fit. */
  int claim(int records) {
    if (recordsMax == Long.MAX_VALUE) {
      return records;
    }
    long before = claimed.getAndAdd(records);
    return Math.clamp(recordsMax - before, 0, records);
  }

  /** True when all records of the phase are claimed. */
  boolean isComplete() {
    return claimed.get() >= recordsMax;
  }

  /** True if the phase's duration has elapsed at the given time. */
  boolean isOver(long nanos) {
    return nanos - startNanos >= durationNanos;
  }

  /** True if the phase was stopped early. */
  boolean isStopped() {
    return stopped;
  }

  /** Registers a worker thread so that {@link #stop} can unpark it. */
  void enter(Thread thread) {
    threads.add(thread);
  }

  /** Stops the phase. Workers start no further records. */
  void stop() {
    stopped = true;
    threads.forEach(LockSupport::unpark);
  }
}
