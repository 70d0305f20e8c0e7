package dev.funes.time;

/**
 * One reading of {@link ClusterTime}.
 *
 * @param millis the time for timestamps
 * @param expiryMillis the time with which deadlines are compared
 * @param holdMillis the time left until the two are equal again; 0 if they are, or if that is not
 *     known
 */
public record Moment(long millis, long expiryMillis, long holdMillis) {
  /** A moment without a hold. */
  public static Moment at(long millis) {
    return new Moment(millis, millis, 0);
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
    return isOnLaterClock(setMillis) && deadlineMillis <= millis + holdMillis
        ? deadlineMillis - (millis - expiryMillis)
        : deadlineMillis;
  }

  /** Whether a {@link #deadline} has passed. */
  public boolean hasPassed(long deadlineMillis, long setMillis) {
    return deadline(deadlineMillis, setMillis) <= expiryMillis;
  }

  /** See {@link ClusterTime#toSteady}. */
  long toSteady(long timeMillis, long setMillis, long steadyMillis) {
    long now = isAhead(setMillis) ? setMillis : isOnLaterClock(setMillis) ? millis : expiryMillis;
    return timeMillis > Long.MAX_VALUE / 2 || timeMillis < Long.MIN_VALUE / 2
        ? timeMillis
        : timeMillis - now + steadyMillis;
  }

  private boolean isOnLaterClock(long timestampMillis) {
    return isHeld() && timestampMillis > expiryMillis + (millis - expiryMillis) / 2;
  }
}
