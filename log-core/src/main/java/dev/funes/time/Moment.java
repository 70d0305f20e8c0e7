package dev.funes.time;

/**
 * One reading of {@link ClusterTime}.
 *
 * @param millis the time for timestamps
 * @param expiryMillis the time with which deadlines are compared
 * @param holdMillis the time left until the two are equal again; 0 if they are, or if that is not
 *     known
 * @param steadyMillis the time of {@link ClusterTime#steady}
 */
public record Moment(long millis, long expiryMillis, long holdMillis, long steadyMillis) {
  /** A moment without a hold. */
  public static Moment at(long millis) {
    return new Moment(millis, millis, 0, millis);
  }

  public boolean isHeld() {
    return millis > expiryMillis;
  }

  /** Whether a wrong clock must have made the timestamp. */
  public boolean isAhead(long timestampMillis) {
    return timestampMillis > millis + ClusterTime.AHEAD_MILLIS_MAX;
  }

  /**
   * Returns a deadline for comparison with {@link #expiryMillis}. One that was set during a hold,
   * and ends within it, need not wait for the hold: it ends after the same time on either clock.
   *
   * @param setMillis the timestamp of whatever set the deadline
   */
  public long deadline(long deadlineMillis, long setMillis) {
    return isOnLaterClock(Math.min(setMillis, deadlineMillis))
            && deadlineMillis <= millis + holdMillis
        ? deadlineMillis - (millis - expiryMillis)
        : deadlineMillis;
  }

  /**
   * Converts a time to the steady clock, where no later jump affects it. A timestamp that is ahead
   * counts as the present.
   *
   * @param setMillis the timestamp of whatever set the time
   */
  public long toSteady(long timeMillis, long setMillis) {
    long now = isAhead(setMillis) ? setMillis : isOnLaterClock(setMillis) ? millis : expiryMillis;
    return timeMillis > Long.MAX_VALUE / 2 || timeMillis < Long.MIN_VALUE / 2
        ? timeMillis
        : timeMillis - now + steadyMillis;
  }

  private boolean isOnLaterClock(long timestampMillis) {
    return isHeld() && timestampMillis > expiryMillis + (millis - expiryMillis) / 2;
  }
}
