package dev.funes.broker.queue.engine.rows;

/**
 * How much of a partition's state a restore has stored.
 *
 * @param entriesEnd the offset after the last entry
 * @param cancelledEnd the offset after the last cancelled record
 */
public record RestoreProgress(long nextPage, long entriesEnd, long cancelledEnd) {
  public static final RestoreProgress NONE = new RestoreProgress(0, 0, 0);
}
