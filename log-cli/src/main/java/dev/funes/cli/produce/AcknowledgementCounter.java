package dev.funes.cli.produce;

import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.RecordPosition;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Counts acknowledged records and remembers the first failure. Thread-safe. */
final class AcknowledgementCounter {
  private static final long NONE = -1;

  /** A record that was not written. */
  record Failed(long lineNumber, Throwable cause) {}

  // All fields are guarded by this, but the sender reads firstFailure without the lock.
  private final long[] lastOffsets;
  private long records;
  private long duplicates;
  private long bytes;
  private volatile @Nullable Failed firstFailure;

  AcknowledgementCounter(int partitionCount) {
    lastOffsets = new long[partitionCount];
    Arrays.fill(lastOffsets, NONE);
  }

  /** Records the outcome of a send: either a position or a cause. */
  synchronized void completed(
      long lineNumber,
      int recordBytes,
      @Nullable RecordPosition position,
      @Nullable Throwable cause) {
    if (position != null) {
      records++;
      bytes += recordBytes;
      duplicates += position.isDuplicate() ? 1 : 0;
      int partition = position.partition();
      if (!position.isDuplicate()) {
        lastOffsets[partition] = Math.max(lastOffsets[partition], position.offset());
      }
    } else if (cause != null) {
      Failed before = firstFailure;
      if (before == null || precedes(lineNumber, cause, before)) {
        firstFailure = new Failed(lineNumber, cause);
      }
    }
  }

  synchronized long records() {
    return records;
  }

  /** The count as a clause for an error message. */
  synchronized String written() {
    long stored = records - duplicates;
    return (stored == 1 ? "1 record was written" : stored + " records were written")
        + (duplicates == 0 ? "" : " (" + duplicates() + ")");
  }

  /** A clause about the acknowledged records that were not stored; empty if there are none. */
  synchronized String duplicates() {
    if (duplicates == 0) {
      return "";
    }
    return duplicates == 1
        ? "1 record was a duplicate, and was not stored again"
        : duplicates + " records were duplicates, and were not stored again";
  }

  /** Returns the total size of keys and values. */
  synchronized long bytes() {
    return bytes;
  }

  /** Returns the last offset of each partition that was written to. */
  synchronized SortedMap<Integer, Long> lastOffsets() {
    SortedMap<Integer, Long> written = new TreeMap<>();
    for (int partition = 0; partition < lastOffsets.length; partition++) {
      if (lastOffsets[partition] != NONE) {
        written.put(partition, lastOffsets[partition]);
      }
    }
    return written;
  }

  /** Returns the earliest failed record in input order, or null. */
  @Nullable Failed firstFailure() {
    return firstFailure;
  }

  /** An invalid record takes precedence over the valid ones that failed with its batch. */
  private static boolean precedes(long lineNumber, Throwable cause, Failed other) {
    boolean withBatch = failedWithBatch(cause);
    return withBatch == failedWithBatch(other.cause())
        ? lineNumber < other.lineNumber()
        : !withBatch;
  }

  private static boolean failedWithBatch(Throwable cause) {
    return cause instanceof FunesException e
        && e.code() == ErrorCode.INVALID_RECORD
        && !e.field().equals("value");
  }
}
