package dev.funes.time;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/**
 * The time of a node. Thread-safe.
 *
 * <p>Normally there is one time. When most clocks jump at once, a node cannot determine whether the
 * old or the new time is right, and a <b>hold</b> begins. Timestamps then take the later time, and
 * expiry the earlier one, so that nothing expires early whichever is right.
 *
 * <p>Both times can step in either direction, so measure intervals with {@link #steady}.
 */
public interface ClusterTime extends InstantSource {
  /** A timestamp that is further ahead of {@link #millis} came from a wrong clock. */
  long AHEAD_MILLIS_MAX = 5_000;

  /** The time for timestamps. */
  @Override
  long millis();

  /** Returns both times and the hold, for several decisions that must be consistent. */
  Moment moment();

  /** The time that has certainly passed, for expiry and deletion. Never after {@link #millis}. */
  default long expiryMillis() {
    return moment().expiryMillis();
  }

  ClockStatus status();

  /** This machine's own wall clock, only for reports about it. */
  InstantSource wall();

  /** A clock that never steps. Its values mean nothing to another process. */
  InstantSource steady();

  @Override
  default Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  /** A view of {@link #expiryMillis}. */
  default InstantSource expiry() {
    return () -> Instant.ofEpochMilli(expiryMillis());
  }

  /** The times that may be right, the later one first. A credential must be valid at one. */
  default List<Instant> candidates() {
    Moment now = moment();
    return now.isHeld() && now.expiryMillis() > 0
        ? List.of(Instant.ofEpochMilli(now.millis()), Instant.ofEpochMilli(now.expiryMillis()))
        : List.of(Instant.ofEpochMilli(now.millis()));
  }

  /** Trusts one clock for everything. For tests, and for tools that run without a cluster. */
  static ClusterTime of(InstantSource clock) {
    return clock instanceof ClusterTime time ? time : new TrustedClock(clock);
  }
}
