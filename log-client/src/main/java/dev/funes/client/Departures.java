package dev.funes.client;

import java.util.concurrent.TimeUnit;

/**
 * When small batches leave for one node. Those that have gathered leave together, and are
 * replicated together. A stream of records leaves once a millisecond at most: sent as often as
 * answers come, it would keep a quick cluster as busy as a slow one. One record at a time never
 * waits.
 *
 * <p>Not thread-safe.
 */
final class Departures {

  static final long SPACING_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private boolean open;
  private long beganNanos;
  private long records;

  /**
   * A batch is sent.
   *
   * @param first whether none is under way
   */
  void add(int recordCount, boolean first, long nowNanos) {
    if (first) {
      open = true;
      beganNanos = nowNanos;
      records = 0;
    }
    records += recordCount;
  }

  /** Nothing more follows for the moment. */
  void close() {
    open = false;
  }

  /** Whether batches are leaving just now, and others may go with them. */
  boolean isOpen() {
    return open;
  }

  /** How long until the next ones may leave; 0 when they may now. */
  long pauseNanos(long nowNanos) {
    return open || records < 2 ? 0 : Math.max(0, SPACING_NANOS - (nowNanos - beganNanos));
  }
}
