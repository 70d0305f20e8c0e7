package dev.funes.time;

import dev.funes.units.Amounts;
import java.util.ArrayList;
import java.util.List;

/**
 * What an operator needs to know about a node's time.
 *
 * @param offsetMillis how far the node's wall clock is ahead of the majority's; negative if behind
 * @param isAgreed false while no majority of the clocks is known to agree
 * @param isDisputed true if that is so although a majority of the nodes has responded
 * @param jumpMillis how far the majority's clocks are ahead of the time that expiry follows
 * @param holdMillis the time left until that jump is accepted; 0 without one
 */
public record ClockStatus(
    long offsetMillis, boolean isAgreed, boolean isDisputed, long jumpMillis, long holdMillis) {
  public static final ClockStatus RIGHT = new ClockStatus(0, true, false, 0, 0);

  private boolean isWrong() {
    return Math.abs(offsetMillis) * 1_000 > Timeline.JUMP_MICROS;
  }

  public boolean isHeld() {
    return jumpMillis != 0;
  }

  /** Whether more has changed than the rest of a hold, or the noise of the measurement. */
  public boolean differsFrom(ClockStatus other) {
    return isAgreed != other.isAgreed
        || isDisputed != other.isDisputed
        || isWrong() != other.isWrong()
        || Math.abs(offsetMillis - other.offsetMillis) > 1_000
        || Math.abs(jumpMillis - other.jumpMillis) > 1_000;
  }

  /** Returns one line for each thing that is wrong. */
  public List<String> warnings(int node) {
    List<String> warnings = new ArrayList<>();
    if (isWrong()) {
      warnings.add(
          "the clock of node %d is %s %s; the node uses cluster time instead"
              .formatted(node, distance(offsetMillis), offsetMillis > 0 ? "ahead" : "behind"));
    }
    if (isDisputed) {
      warnings.add(
          "node %d finds no majority of clocks that agree; it counts on from the last known time"
              .formatted(node));
    }
    if (isHeld() && holdMillis > 0) {
      warnings.add(
          "most clocks have jumped %s %s; node %d expires and deletes by the former time for another %s"
              .formatted(
                  distance(jumpMillis),
                  jumpMillis > 0 ? "ahead" : "back",
                  node,
                  distance(holdMillis)));
    }
    return warnings;
  }

  private static String distance(long millis) {
    return Amounts.duration((double) Math.abs(millis));
  }
}
