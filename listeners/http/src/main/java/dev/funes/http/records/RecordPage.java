package dev.funes.http.records;

import dev.funes.proto.v1.FilterTally;
import java.util.List;

/**
 * The result of a read.
 *
 * @param more true if the range has records that have not been looked at
 * @param scanned how many offsets the cursor has passed
 * @param tally the records that the filter has examined, which may reach beyond the cursor
 */
record RecordPage(
    List<RecordJson> records, ReadCursor cursor, boolean more, long scanned, FilterTally tally) {
  static final int RECORDS_MAX = 10_000;

  /** The last record of a page may exceed this. */
  static final int BYTES_MAX = 4 << 20;

  /** Returns the page that has moved from the start of a selection to the cursor. */
  static RecordPage of(
      OffsetSelection start,
      List<RecordJson> records,
      ReadCursor cursor,
      boolean more,
      FilterTally tally) {
    List<OffsetSpan> before = start.cursor().withPartitionCount(cursor.spans().size()).spans();
    long scanned = 0;
    for (int i = 0; i < before.size(); i++) {
      OffsetSpan after = cursor.spans().get(i);
      scanned += (after.low() - before.get(i).low()) + (before.get(i).high() - after.high());
    }
    return new RecordPage(records, cursor, more, scanned, tally);
  }
}
