package dev.funes.http.records;

import dev.funes.broker.FetchRange;

/** The offsets of a partition from {@code low} up to, but not including, {@code high}. */
record OffsetSpan(int partition, long low, long high) {
  /** The {@code high} of a span that includes future records. */
  static final long OPEN = FetchRange.NO_END;
}
