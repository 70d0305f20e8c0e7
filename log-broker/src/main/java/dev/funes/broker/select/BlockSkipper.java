package dev.funes.broker.select;

import dev.funes.broker.routing.IsolatedLog;
import dev.funes.record.LogRecord;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells one reader of a partition which offsets it can skip. Not thread-safe. */
public final class BlockSkipper {
  private static final long SKIP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int BLOCK_READ_BYTES = 64 << 10;

  /**
   * How far a skip came.
   *
   * @param mustRead false if the reader should report its progress, and skip again later
   * @param readUntil where the reader must skip again, so that it does not scan past the filters
   */
  public record Stop(long offset, boolean mustRead, long readUntil) {}

  private final BlockFilters filters;
  private final FilterCache.Key key;
  private final TermQuery query;
  private boolean builds;
  private long examinedBytes;

  /** Where the last build ended, if that was before the offset that it was for. */
  private long builtUntil = -1;

  // The last result of nextCandidate, so that no page stays referenced: no offset from skipsFrom to
  // candidatesFrom matches, and those from there to candidatesTo must be read.
  private long skipsFrom;
  private long candidatesFrom;
  private long candidatesTo;

  BlockSkipper(BlockFilters filters, FilterCache.Key key, TermQuery query, boolean builds) {
    this.filters = filters;
    this.key = key;
    this.query = query;
    this.builds = builds;
  }

  /**
   * Skips the offsets that cannot match, and builds missing filters. Throws like {@link
   * IsolatedLog#fetch}.
   */
  public Stop skip(IsolatedLog log, long from, long until) {
    long end = Math.min(until, log.end());
    if (from >= end || from < log.log().logStartOffset()) {
      return new Stop(from, true, until);
    }
    long started = System.nanoTime();
    long offset = from;
    do {
      FilterPage page = filters.find(key.at(offset));
      if (page == null && wouldBuild(offset, end)) {
        if (offset > from) {
          break; // The build may throw, which would lose the progress.
        }
        page = build(log, offset, end);
      }
      if (page != null && !page.covers(offset)) {
        break;
      }
      offset = Math.min(probe(page, offset), end);
      if (offset < end && offset < candidatesTo) {
        return new Stop(
            offset, true, page != null && wouldBuild(page.to(), end) ? page.to() : until);
      }
    } while (offset < end && System.nanoTime() - started < SKIP_NANOS_MAX);
    return new Stop(offset, false, until);
  }

  /** Returns how many bytes to read after a skip. */
  public int readBytes(int bytesMax) {
    boolean isOneBlock =
        builds && candidatesTo - candidatesFrom <= FilterPageBuilder.BLOCK_RECORDS_MAX;
    return isOneBlock ? Math.min(bytesMax, BLOCK_READ_BYTES) : bytesMax;
  }

  /**
   * Returns an offset before which, from the given one on, nothing matches. It builds no filter.
   */
  public long nextCandidate(long offset) {
    return offset >= skipsFrom && offset < candidatesTo
        ? Math.max(offset, candidatesFrom)
        : probe(filters.find(key.at(offset)), offset);
  }

  /** False if the reader does not need the record. */
  public boolean mayMatch(LogRecord record) {
    filters.examined.increment();
    examinedBytes += FilterPageBuilder.sizeBytes(record);
    return query.mayMatch(record);
  }

  /** The size of the records that were decoded for this reader, also to build filters. */
  public long examinedBytes() {
    return examinedBytes;
  }

  private boolean wouldBuild(long offset, long end) {
    return builds && end - offset >= FilterPageBuilder.BLOCK_RECORDS_MAX;
  }

  private @Nullable FilterPage build(IsolatedLog log, long offset, long end) {
    FilterPage page = filters.build(key.at(offset), log, end, bytes -> examinedBytes += bytes);
    // A cache that keeps losing the earlier steps would never reach the offset.
    builds = page != null && page.to() > builtUntil;
    builtUntil = page == null || page.covers(offset) ? -1 : page.to();
    return page;
  }

  private long probe(@Nullable FilterPage page, long offset) {
    skipsFrom = offset;
    if (page == null) {
      candidatesFrom = offset;
      candidatesTo = offset + FilterPageBuilder.BLOCK_RECORDS_MAX;
    } else {
      candidatesFrom = page.nextCandidate(query, offset);
      candidatesTo =
          page.covers(candidatesFrom) ? page.endOfCandidates(query, candidatesFrom) : page.to();
    }
    return candidatesFrom;
  }
}
