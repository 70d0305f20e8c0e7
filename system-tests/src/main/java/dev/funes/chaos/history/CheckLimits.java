package dev.funes.chaos.history;

/**
 * The limits of the availability and resource checks.
 *
 * @param quietGapMillis the longest write stall if no fault was active in the last {@code
 *     recoveryMillis}
 * @param faultGapMillis the longest stall during or soon after a fault that leaves a majority
 * @param recoveryMillis the time from the end of a fault to the first acknowledged write
 * @param growthPercent the allowed growth of a node's heap, descriptors and threads
 * @param healSeconds the time from the last fault until the nodes must be quiescent
 * @param comparesMalloc whether every node must run without a restart, so that small native leaks
 *     show
 */
public record CheckLimits(
    long quietGapMillis,
    long faultGapMillis,
    long recoveryMillis,
    int growthPercent,
    int healSeconds,
    boolean comparesMalloc) {
  public static final CheckLimits DEFAULTS = new CheckLimits(5_000, 10_000, 30_000, 10, 120);

  /** The limits for a run in which nodes may restart. */
  public CheckLimits(
      long quietGapMillis,
      long faultGapMillis,
      long recoveryMillis,
      int growthPercent,
      int healSeconds) {
    this(quietGapMillis, faultGapMillis, recoveryMillis, growthPercent, healSeconds, false);
  }

  public CheckLimits comparingMalloc() {
    return new CheckLimits(
        quietGapMillis, faultGapMillis, recoveryMillis, growthPercent, healSeconds, true);
  }
}
