package dev.funes.cli.perf;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Paces one client and supplies the time from which each record's latency is measured. With a
 * schedule, that is the scheduled time even if the send is late, which avoids coordinated omission.
 * Without one, it is the current time. Not thread-safe.
 */
final class SendPacer {
  /** How long overdue records may still be sent after the phase ends. */
  static final long LATE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final PerfPhase phase;
  private final @Nullable SendSchedule schedule;
  private final long recordsMax;
  private long issued;
  private long dueNanos;

  SendPacer(PerfPhase phase, @Nullable SendSchedule schedule, long recordsMax) {
    this.phase = phase;
    this.schedule = schedule;
    this.recordsMax = recordsMax;
  }

  /** Waits until a record is due; false when there are no more in this phase. */
  boolean next() {
    if (issued == recordsMax || phase.isStopped()) {
      return false;
    }
    if (schedule == null) {
      dueNanos = phase.clock().nanoTime();
      if (phase.isOver(dueNanos)) {
        return false;
      }
    } else if (!awaitNext(schedule)) {
      return false;
    }
    issued++;
    return true;
  }

  private boolean awaitNext(SendSchedule due) {
    dueNanos = phase.startNanos() + due.dueNanos(issued);
    if (phase.isOver(dueNanos)) {
      return false;
    }
    long now = phase.clock().nanoTime();
    while (now - dueNanos < 0) {
      if (phase.isStopped()) {
        return false;
      }
      phase.clock().waitUntil(dueNanos);
      now = phase.clock().nanoTime();
    }
    return !phase.isOver(now - LATE_NANOS_MAX);
  }

  /** Returns the start of the current record's latency, on the phase's clock. */
  long dueNanos() {
    return dueNanos;
  }

  /** Returns the number of scheduled records that were skipped because the client fell behind. */
  long missed() {
    if (schedule == null || phase.isStopped() || phase.durationNanos() == PerfPhase.ENDLESS_NANOS) {
      return 0;
    }
    return Math.min(recordsMax, schedule.dueBefore(phase.durationNanos())) - issued;
  }
}
