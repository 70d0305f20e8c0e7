package dev.funes.http.records;

import dev.funes.broker.BrokerErrors;
import dev.funes.http.web.HttpProblem;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits how many requests of one kind a node serves at once. Thread-safe. */
final class ConcurrencyLimit {
  private final Semaphore free;
  private final int countMax;
  private final String kind;

  /**
   * Creates free slots.
   *
   * @param kind the plural that an error message uses for the requests
   */
  ConcurrencyLimit(int countMax, String kind) {
    this.free = new Semaphore(countMax, true);
    this.countMax = countMax;
    this.kind = kind;
  }

  /** Takes a slot, or throws a {@link HttpProblem} if none becomes free in time. */
  void take(Duration waitMax) {
    try {
      if (free.tryAcquire(waitMax.toNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    String message = "this node has reached its limit of %d %s".formatted(countMax, kind);
    throw HttpProblem.of(BrokerErrors.retry(message, 1_000).withLimit(countMax));
  }

  void release() {
    free.release();
  }
}
