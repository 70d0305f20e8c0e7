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
 */
public record CheckLimits(
    long quietGapMillis,
    long faultGapMillis,
    long recoveryMillis,
    int growthPercent,
    int healSeconds) {
  public static final CheckLimits DEFAULTS = new CheckLimits(5_000, 10_000, 30_000, 10, 120);
}
