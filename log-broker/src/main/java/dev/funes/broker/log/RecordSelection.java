package dev.funes.broker.log;

import dev.funes.broker.routing.IsolatedLog;
import dev.funes.broker.select.BlockSkipper;
import dev.funes.broker.select.TimeSkipper;
import dev.funes.filter.Filter;
import dev.funes.proto.v1.FilterTally;
import dev.funes.record.LogRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decides which records of one partition a fetch returns, and counts the filter's results. Not
 * thread-safe.
 */
final class RecordSelection {
  private final @Nullable Filter filter;
  private final @Nullable BlockSkipper blocks;
  private final @Nullable TimeSkipper times;
  private final FilterTally.Builder tally = FilterTally.newBuilder();

  /** A null argument rules out no record. */
  RecordSelection(
      @Nullable Filter filter, @Nullable BlockSkipper blocks, @Nullable TimeSkipper times) {
    this.filter = filter;
    this.blocks = blocks;
    this.times = times;
  }

  static RecordSelection all() {
    return new RecordSelection(null, null, null);
  }

  boolean isSelective() {
    return filter != null || blocks != null || times != null;
  }

  /** Skips the offsets that cannot match. Throws like {@link IsolatedLog#fetch}. */
  BlockSkipper.Stop skip(IsolatedLog log, long from, long until) {
    long offset = times == null ? from : times.skip(log, from, until);
    return blocks == null || offset > from
        ? new BlockSkipper.Stop(offset, offset == from, until)
        : blocks.skip(log, from, until);
  }

  /** Returns how many bytes to read after a skip. */
  int readBytes(int bytesMax) {
    return blocks == null ? bytesMax : blocks.readBytes(bytesMax);
  }

  long nextCandidate(long offset) {
    return blocks == null ? offset : blocks.nextCandidate(offset);
  }

  boolean has(String topic, int partition, LogRecord record) {
    if ((blocks != null && !blocks.mayMatch(record))
        || (times != null && !times.window().contains(record.timestampMillis()))) {
      return false;
    }
    if (filter == null) {
      return true;
    }
    Filter.Result result = filter.evaluate(topic, partition, record);
    tally.setRecords(tally.getRecords() + 1);
    switch (result) {
      case MATCH -> {}
      case NO_MATCH -> tally.setMissing(tally.getMissing() + (filter.lackedData() ? 1 : 0));
      case ERROR, UNDECODABLE -> tally.setFailed(tally.getFailed() + 1);
    }
    return result == Filter.Result.MATCH;
  }

  /** Returns the filter's results since the last call. */
  FilterTally takeTally() {
    if (tally.getRecords() == 0) {
      return FilterTally.getDefaultInstance();
    }
    FilterTally taken = tally.build();
    tally.clear();
    return taken;
  }

  long examinedBytes() {
    return blocks == null ? 0 : blocks.examinedBytes();
  }
}
