package dev.funes.client;

import java.util.concurrent.TimeUnit;

/**
 * Tracks whether a group member is live, and whether the coordinator has confirmed its membership.
 *
 * <p>A process that stalled or did not poll in time may have lost its partitions. It does not trust
 * its assignment until a later heartbeat is acknowledged or it has joined on a new stream. One
 * thread at a time uses this class.
 */
final class HeartbeatState {
  private static final long SILENCE_MILLIS_MIN = 2_000;

  private final GroupOptions options;
  private final long joinMillisMax;
  private long lastResponseNanos = System.nanoTime();
  private long polledNanos = System.nanoTime();
  private boolean polling;
  private long sent; // heartbeats, on this stream
  private long acknowledged;
  private boolean unconfirmed;
  private long confirmedAfter; // acknowledged heartbeats on this stream

  /**
   * @param joinMillisMax how long to wait for a join response, which an election may delay
   */
  HeartbeatState(GroupOptions options, long joinMillisMax) {
    this.options = options;
    this.joinMillisMax = joinMillisMax;
  }

  /** Resets the counters for a new stream. */
  void opened() {
    lastResponseNanos = System.nanoTime();
    sent = 0;
    acknowledged = 0;
    confirmedAfter = Long.MAX_VALUE; // Only a join confirms the membership.
  }

  void joined() {
    unconfirmed = false;
  }

  void sent() {
    sent++;
  }

  void responseReceived() {
    lastResponseNanos = System.nanoTime();
  }

  void acknowledged() {
    acknowledged++;
    unconfirmed &= acknowledged < confirmedAfter;
  }

  /** Returns true if the membership must be confirmed with the coordinator. */
  boolean pollStarts(boolean joined) {
    boolean wasStuck = isStuck();
    polling = true;
    boolean needsConfirmation = detectStall(joined, wasStuck);
    return needsConfirmation || wasStuck; // A stuck member has sent no heartbeats.
  }

  /**
   * Checks whether the process has stalled. An unavailable coordinator does not count, because its
   * successor gives members time to reconnect.
   */
  boolean detectStall(boolean joined) {
    return detectStall(joined, false);
  }

  private boolean detectStall(boolean joined, boolean wasStuck) {
    boolean stalled = joined && !unconfirmed && isSilent(options.sessionTimeout().toMillis());
    if (!wasStuck && !stalled) {
      return false;
    }
    unconfirmed = true;
    confirmedAfter = joined ? sent + 1 : Long.MAX_VALUE;
    return true;
  }

  void pollEnds() {
    polling = false;
    polledNanos = System.nanoTime();
  }

  /** Returns true if the application has not polled within the maximum poll interval. */
  boolean isStuck() {
    return !polling && System.nanoTime() - polledNanos > options.pollIntervalMax().toNanos();
  }

  /** Returns true if the last assignment may be out of date. */
  boolean isUnconfirmed() {
    return unconfirmed;
  }

  /** Returns true if the stream has been silent for so long that it should be replaced. */
  boolean isSilent(boolean joined, long heartbeatMillis) {
    return isSilent(
        Math.max(
            SILENCE_MILLIS_MIN,
            joined
                ? Math.max(2 * heartbeatMillis, options.sessionTimeout().toMillis() / 2)
                : joinMillisMax));
  }

  private boolean isSilent(long millis) {
    return System.nanoTime() - lastResponseNanos > TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
