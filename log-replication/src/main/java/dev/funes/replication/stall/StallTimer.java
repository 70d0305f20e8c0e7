package dev.funes.replication.stall;

import java.util.concurrent.TimeUnit;

/**
 * How long something has had work to do and made no progress. It counts checks and reads no clock,
 * so a pause of the whole process is not a stall. Not thread-safe.
 */
final class StallTimer {

  static final long CHECK_MILLIS = 500;

  /** Longer than an election, a reconnect or a slow fsync takes. */
  static final long STALLED_MILLIS = 10_000;

  private static final long FIRST_ATTEMPT_MILLIS = 20_000;
  private static final long BETWEEN_ATTEMPTS_MILLIS_MAX = 120_000;

  private long millis;
  private long attemptMillis;
  private int attempts;

  void check(boolean stuck) {
    if (stuck) {
      millis += CHECK_MILLIS;
    } else {
      millis = 0;
      attemptMillis = 0;
      attempts = 0;
    }
  }

  long millis() {
    return millis;
  }

  long seconds() {
    return TimeUnit.MILLISECONDS.toSeconds(millis);
  }

  /** Whether to attempt a recovery now: after 20, 40, 80 and 160 s, then every two minutes. */
  boolean beginAttempt() {
    long wait = Math.clamp(attemptMillis, FIRST_ATTEMPT_MILLIS, BETWEEN_ATTEMPTS_MILLIS_MAX);
    if (millis < attemptMillis + wait) {
      return false;
    }
    attemptMillis = millis;
    attempts++;
    return true;
  }

  /** The attempts that have begun during this stall. */
  int attempts() {
    return attempts;
  }
}
