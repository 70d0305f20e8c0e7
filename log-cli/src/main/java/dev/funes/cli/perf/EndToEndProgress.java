package dev.funes.cli.perf;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Progress shared by the senders and receivers of one phase. Thread-safe. */
final class EndToEndProgress {
  /** How long receivers wait for missing records after the last progress. */
  static final long MISSING_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private static final long CHECK_MILLIS = 100;

  private final AtomicInteger senders;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong lastNanos;
  private final Semaphore turns = new Semaphore(0);

  EndToEndProgress(int senders, long nowNanos) {
    this.senders = new AtomicInteger(senders);
    this.lastNanos = new AtomicLong(nowNanos);
  }

  /** Records the outcome of a send. A null failure means that it was acknowledged. */
  void sent(@Nullable Throwable failure) {
    if (failure == null) {
      acknowledged.incrementAndGet();
    } else {
      turns.release();
    }
  }

  /** Records that a sender has finished and has no records in flight. */
  void senderDone(long nowNanos) {
    lastNanos.set(nowNanos);
    senders.decrementAndGet();
  }

  void received(int count, long nowNanos) {
    if (count > 0) {
      received.addAndGet(count);
      lastNanos.set(nowNanos);
      turns.release(count);
    }
  }

  /** Waits until one more record was received or has failed, or the phase was stopped. */
  void awaitTurn(PerfPhase phase) {
    try {
      while (!turns.tryAcquire(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
        if (phase.isStopped()) {
          return;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      phase.stop();
    }
  }

  /** True once all senders are done and their records have arrived or timed out. */
  boolean isOver(long nowNanos) {
    return senders.get() == 0 && (missing() == 0 || nowNanos - lastNanos.get() > MISSING_NANOS_MAX);
  }

  /** Returns acknowledged minus received records, at least 0: a failed send may still arrive. */
  long missing() {
    return Math.max(0, acknowledged.get() - received.get());
  }
}
