package dev.funes.broker.queue.engine;

import dev.funes.time.ClusterTime;
import dev.funes.time.Moment;
import java.util.function.LongConsumer;

/** Detects jumps of cluster time, which make deadlines and their timers wrong. Not thread-safe. */
final class ClockJumps {
  private final ClusterTime time;
  private final long toleranceMillis;

  /** How far the two times were ahead of the steady clock after the last jump. */
  private long expiryLeadMillis;

  private long stampLeadMillis;

  ClockJumps(ClusterTime time, long toleranceMillis) {
    this.toleranceMillis = toleranceMillis;
    this.time = time;
    Moment now = time.moment();
    this.expiryLeadMillis = lead(now);
    this.stampLeadMillis = expiryLeadMillis + now.millis() - now.expiryMillis();
  }

  /**
   * Returns the current time.
   *
   * @param onJump gets the jump of the time for expiry, or 0 if only that for timestamps has jumped
   */
  Moment read(LongConsumer onJump) {
    Moment now = time.moment();
    long expiryLead = lead(now);
    long stampLead = expiryLead + now.millis() - now.expiryMillis();
    long step = expiryLead - expiryLeadMillis;
    boolean hasStepped = Math.abs(step) > toleranceMillis;
    if (hasStepped || Math.abs(stampLead - stampLeadMillis) > toleranceMillis) {
      expiryLeadMillis = expiryLead;
      stampLeadMillis = stampLead;
      onJump.accept(hasStepped ? step : 0);
    }
    return now;
  }

  private static long lead(Moment now) {
    return now.expiryMillis() - now.steadyMillis();
  }
}
