package dev.funes.time;

import java.time.Duration;

/**
 * A node's cluster time at one instant, as it is stored and sent to other nodes. Times are in
 * microseconds since the Unix epoch.
 *
 * @param acceptedMicros the time that expiry follows
 * @param agreedMicros the time of the majority's wall clocks
 * @param targetMicros the time that is accepted when the hold ends, as of this instant
 * @param holdMicros the rest of the hold; negative without one
 */
public record TimeState(
    long acceptedMicros, long agreedMicros, long targetMicros, long holdMicros) {

  /**
   * Returns the state for a node whose data is from an earlier time. From its next start, expiry
   * continues from that time for the length of the hold.
   */
  public static TimeState paused(long atMillis, Duration hold) {
    long micros = atMillis * 1_000;
    return new TimeState(micros, micros, micros, hold.toMillis() * 1_000);
  }

  /** The target of a hold that has begun always differs from the accepted time. */
  boolean isPaused() {
    return holdMicros > 0 && targetMicros == acceptedMicros;
  }
}
