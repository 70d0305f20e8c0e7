package dev.funes.chaos.scenario;

import java.io.IOException;

/**
 * A share of the writers' rates at which the machine has a given CPU use. It is found before the
 * first fault, and then stays fixed.
 *
 * @param busyPercent the CPU use that was measured with this share
 */
record LoadCalibration(double share, double busyPercent) {
  static final long ROUND_MILLIS = 8_000;

  /** Below this, the pauses of the slowest writer would come close to the limits of C12. */
  private static final double SHARE_MIN = 0.2;

  private static final double FIRST_SHARE = 0.5;
  private static final double TOLERANCE_PERCENT = 5;
  private static final int ROUNDS_MAX = 30;

  /** Runs the load for one round. */
  interface Trial {
    double busyPercent(double share) throws IOException;
  }

  /**
   * Adjusts the share until two consecutive rounds with it are close to the target. A machine that
   * stays below the target gets the full load.
   *
   * @throws IOException if no share reaches the target
   */
  static LoadCalibration find(int targetPercent, Trial trial) throws IOException {
    double share = FIRST_SHARE;
    double busy = 0;
    for (int round = 0; round < ROUNDS_MAX; round++) {
      busy = trial.busyPercent(share);
      if (fits(share, busy, targetPercent)) {
        busy = (busy + trial.busyPercent(share)) / 2;
        round++;
        if (fits(share, busy, targetPercent)) {
          return new LoadCalibration(share, busy);
        }
      }
      share = Math.clamp(share * targetPercent / busy, SHARE_MIN, 1);
    }
    throw new IOException(
        "--cpu-percent: the CPU use did not settle at %d%% in %d rounds; it is %.0f%% with about %.0f%% of the load"
            .formatted(targetPercent, ROUNDS_MAX, busy, 100 * share));
  }

  private static boolean fits(double share, double busy, int targetPercent) {
    return Math.abs(busy - targetPercent) <= TOLERANCE_PERCENT
        || (share == 1 && busy < targetPercent);
  }

  String text() {
    return "%.0f%% of the load uses %.0f%% of the CPU".formatted(100 * share, busyPercent);
  }
}
