package dev.funes.time;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The time of a node. Thread-safe.
 *
 * <p>Normally there is one time. When most clocks jump at once, a node cannot determine whether the
 * old or the new time is right, and a <b>hold</b> begins. Timestamps then take the later time, and
 * expiry the earlier one, so that no data expires early whichever is right. Credentials end by the
 * later one, so that none is accepted too long.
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

  /** The time that has certainly passed, for the expiry of data. Never after {@link #millis}. */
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

  /**
   * The time at which credentials are checked. It is {@link #millis}, or this node's own clock if
   * that is later and no majority could confirm or refute it.
   */
  default long credentialMillis() {
    return millis();
  }

  /**
   * Completes once a jump ahead of this node's clock has been compared with the other clocks, and
   * normally is complete. Until then, the node cannot tell a wrong clock from a machine that has
   * slept, so a login waits for it before it reads {@link #credentialMillis}.
   */
  default CompletableFuture<Void> comparison() {
    return CompletableFuture.completedFuture(null);
  }

  /**
   * The times that may be right, for checks that cannot wait for the {@link #comparison}. The first
   * is the latest. An earlier one follows while no majority has confirmed this node's clock, and
   * may only be used to reach the nodes that can do so.
   */
  default List<Instant> possibleTimes() {
    return List.of(Instant.ofEpochMilli(credentialMillis()));
  }

  /** Trusts one clock for everything. For tests, and for tools that run without a cluster. */
  static ClusterTime of(InstantSource clock) {
    return clock instanceof ClusterTime time ? time : new TrustedClock(clock);
  }
}
