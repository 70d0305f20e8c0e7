package dev.funes.broker.queue.engine.rows;

/** The number of blocked rows of a partition, and the size of their values. */
public record BlockedTotals(long count, long valueBytes) {
  public static final BlockedTotals NONE = new BlockedTotals(0, 0);
}
