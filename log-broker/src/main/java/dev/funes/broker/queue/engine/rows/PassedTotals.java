package dev.funes.broker.queue.engine.rows;

import java.util.Map;

/**
 * The totals of a partition's passed rows.
 *
 * @param ready the number of ready records
 * @param readyBytes the size of their values
 * @param keyedUnleased the number of records with a key and without a lease
 * @param readyByLevel empty in the {@linkplain #blocked short form}
 */
public record PassedTotals(
    long ready,
    long readyBytes,
    long rows,
    long delayed,
    long keyedUnleased,
    long keyedLeased,
    Map<Integer, Long> readyByLevel) {
  public static final PassedTotals NONE = blocked(0, 0);

  /** The stored short form: all rows are ready records with a key, of one priority level. */
  static PassedTotals blocked(long records, long bytes) {
    return new PassedTotals(records, bytes, records, 0, records, 0, Map.of());
  }
}
