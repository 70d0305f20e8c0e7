package dev.funes.http.records;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Collects the records of a span while they are fetched in offset order. If they are too many, it
 * keeps those that come first in the order of the read, and covers less. Not thread-safe.
 */
final class SpanCollector {
  private static final int BYTES_MAX = 1 << 20;

  private final Deque<RecordJson> records = new ArrayDeque<>();
  private final boolean newestFirst;
  private final int recordsMax;
  private OffsetSpan covered;
  private long sizeBytes;
  private boolean complete;

  SpanCollector(OffsetSpan span, boolean newestFirst, int recordsMax) {
    this.covered = span;
    this.newestFirst = newestFirst;
    this.recordsMax = recordsMax;
  }

  void add(RecordJson record) {
    records.addLast(record);
    sizeBytes += record.sizeBytes();
    if (newestFirst) {
      while (records.size() > recordsMax || (records.size() > 1 && sizeBytes > BYTES_MAX)) {
        RecordJson dropped = records.removeFirst();
        sizeBytes -= dropped.sizeBytes();
        covered = new OffsetSpan(covered.partition(), dropped.offset() + 1, covered.high());
      }
    } else if (records.size() == recordsMax || sizeBytes >= BYTES_MAX) {
      covered = new OffsetSpan(covered.partition(), covered.low(), record.offset() + 1);
      complete = true;
    }
  }

  /** Notes that every matching record before the offset has been added. */
  void reached(long offset) {
    complete |= offset >= covered.high();
  }

  boolean isComplete() {
    return complete;
  }

  OffsetSpan covered() {
    return covered;
  }

  Deque<RecordJson> records() {
    return records;
  }

  long sizeBytes() {
    return sizeBytes;
  }
}
