package dev.funes.broker.group.classic;

/** The two clocks of a coordinator. */
interface GroupClock {
  /** Monotonic time for timeouts. It does not advance while the process is stalled. */
  long elapsedMillis();

  /** Wall-clock time for the record. */
  long nowMillis();
}
