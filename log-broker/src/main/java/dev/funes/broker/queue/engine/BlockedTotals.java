package dev.funes.broker.queue.engine;

/** The number of blocked rows of a partition, and the size of their values. */
record BlockedTotals(long count, long valueBytes) {
  static final BlockedTotals NONE = new BlockedTotals(0, 0);
}
