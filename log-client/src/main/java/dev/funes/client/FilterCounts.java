package dev.funes.client;

/**
 * What the nodes have reported about the records that a filter has examined.
 *
 * @param records all of them. A filter on the key skips other keys without examining them
 * @param missing those that lack a field or header that the filter needs
 * @param failed those for which it failed, as for a value that is not JSON or has another type
 */
public record FilterCounts(long records, long missing, long failed) {
  /** The counts before any record. */
  public static final FilterCounts NONE = new FilterCounts(0, 0, 0);

  /** Returns the sums of these counts and others. */
  public FilterCounts plus(FilterCounts other) {
    return new FilterCounts(
        records + other.records, missing + other.missing, failed + other.failed);
  }
}
