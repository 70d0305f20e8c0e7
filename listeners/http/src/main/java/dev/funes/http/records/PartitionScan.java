package dev.funes.http.records;

import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The part of one partition that a {@link PageScan} has yet to return: records that are loaded, and
 * beyond them offsets that are not. Not thread-safe.
 */
final class PartitionScan {
  private static final int GROWTH = 4;

  private final int partition;
  private final boolean newestFirst;
  private final Deque<RecordJson> loaded = new ArrayDeque<>();
  private long low;
  private long high;
  private long unloadedMillis;
  private long windowRecords;
  private boolean sparse;

  PartitionScan(OffsetSpan span, boolean newestFirst, int windowRecords) {
    this.partition = span.partition();
    this.low = span.low();
    this.high = span.high();
    this.newestFirst = newestFirst;
    this.windowRecords = windowRecords;
  }

  int partition() {
    return partition;
  }

  boolean hasLoaded() {
    return !loaded.isEmpty();
  }

  boolean hasUnloaded() {
    return low < high;
  }

  /** Asks for the record that is loaded next. */
  OffsetQuery nextUnloaded(String topic) {
    return newestFirst
        ? OffsetQuery.shift(topic, partition, high, -1)
        : OffsetQuery.atOffset(topic, partition, low);
  }

  /**
   * Takes the result of {@link #nextUnloaded}, and skips the offsets without a record before it.
   */
  void skipTo(OffsetResult.Found next) {
    unloadedMillis = next.timestampMillis().orElse(-1);
    if (newestFirst) {
      high = Math.clamp(next.offset() + (next.timestampMillis().isPresent() ? 1 : 0), low, high);
    } else {
      low = Math.clamp(next.offset(), low, high);
    }
  }

  /** True if the last load had no record for some offsets, because of the filter or of gaps. */
  boolean isSparse() {
    return sparse;
  }

  /** The timestamp of the next record. If that is not loaded, it may not match the filter. */
  long nextMillis() {
    return hasLoaded() ? loaded.getFirst().timestampMillis() : unloadedMillis;
  }

  RecordJson take() {
    return loaded.removeFirst();
  }

  /** Returns the offsets to load next. */
  OffsetSpan window(long recordsMax) {
    long records = Math.min(Math.min(windowRecords, recordsMax), high - low);
    return newestFirst
        ? new OffsetSpan(partition, high - records, high)
        : new OffsetSpan(partition, low, low + records);
  }

  /**
   * Adds what has been loaded.
   *
   * @param covered the first part of the window, or all of it
   * @param records the matching records of that part, in offset order
   * @param fast true if a larger window would not have taken too long
   */
  void add(OffsetSpan covered, Deque<RecordJson> records, boolean fast) {
    loaded.addAll(newestFirst ? records.reversed() : records);
    if (newestFirst) {
      high = covered.low();
    } else {
      low = covered.high();
    }
    sparse = records.size() < covered.high() - covered.low();
    windowRecords = (covered.high() - covered.low()) * (fast ? GROWTH : 1);
  }

  /** The offsets that have been neither returned nor skipped by the filter. */
  OffsetSpan rest() {
    if (!hasLoaded()) {
      return new OffsetSpan(partition, low, high);
    }
    long next = loaded.getFirst().offset();
    return newestFirst
        ? new OffsetSpan(partition, low, next + 1)
        : new OffsetSpan(partition, next, high);
  }
}
