package dev.funes.broker.log;

import dev.funes.broker.FetchResult;
import dev.funes.broker.routing.HiddenBatches;
import dev.funes.log.PartitionLog;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.RecordBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the decoded records of one fetch result, those that match the filter if there is one,
 * until the result is full or the filter has used its budget. Not thread-safe.
 */
final class RecordChunk implements Predicate<LogRecord> {
  /** The partition, offset range and filter that select the records. */
  record Selection(String topic, int partition, long from, long until, RecordSelection records) {
    boolean isSelective() {
      return records.isSelective();
    }

    long nextWanted(long offset) {
      long first = Math.max(offset, from);
      return first >= until ? Long.MAX_VALUE : records.nextCandidate(first);
    }

    boolean has(LogRecord record) {
      return records.has(topic, partition, record);
    }
  }

  /** The approximate memory overhead of a record, and of each header. */
  private static final int RECORD_BYTES = 64;

  /**
   * The uncompressed bytes that a filter scans for one chunk. The next chunk decodes an unfinished
   * batch again, so this must not be small.
   */
  private static final long SCANNED_BYTES_MAX = 4L << 20;

  /**
   * The time limit of a filter's scan, from its first record. If reaching that record took longer,
   * the scan gets as long. Otherwise each chunk of a large batch would have one record on a busy
   * machine.
   */
  static final long SCAN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  private final List<LogRecord> records = new ArrayList<>();
  private final Selection selection;
  private final int bytesMax;
  private final LongSupplier nanos;
  private final long startedNanos;
  private long scanUntilNanos;
  private long bytes;
  private long lastBytes;
  private long scannedBytes;
  private boolean scanning;
  private boolean timedOut;
  private long nextOffset;

  RecordChunk(Selection selection, int bytesMax, LongSupplier nanos) {
    this.nanos = nanos;
    this.startedNanos = nanos.getAsLong();
    this.selection = selection;
    this.bytesMax = bytesMax;
    this.nextOffset = selection.from;
  }

  /** Decodes batches until the chunk is full. Returns the offset at which to continue. */
  long fill(PartitionLog.Fetch.Batches found, HiddenBatches hidden) {
    for (RecordBatch batch : RecordBatch.split(found.bytes())) {
      if (!hidden.contains(batch)) {
        batch.forEachWhile(RecordBatch.UNCOMPRESSED_BYTES_MAX, selection::nextWanted, this);
        if (isFull()) {
          return nextOffset;
        }
      }
    }
    return found.nextOffset();
  }

  FetchResult.Content content(long reachedOffset) {
    return selection.isSelective() && records.isEmpty()
        ? new FetchResult.Progress(reachedOffset)
        : new FetchResult.Records(records, reachedOffset);
  }

  /** Adds the record if it is selected. Returns false once the chunk is full. */
  @Override
  public boolean test(LogRecord logged) {
    if (logged.offset() >= selection.from && logged.offset() < selection.until) {
      startScan();
      if (selection.has(logged)) {
        records.add(logged);
        lastBytes = memoryBytes(logged);
        bytes += lastBytes;
      }
      nextOffset = logged.offset() + 1;
      scanned(logged);
    }
    return !isFull();
  }

  private void startScan() {
    if (!scanning && selection.isSelective()) {
      scanning = true;
      long now = nanos.getAsLong();
      scanUntilNanos = now + Math.max(SCAN_NANOS_MAX, now - startedNanos);
    }
  }

  private void scanned(LogRecord logged) {
    if (selection.isSelective()) {
      scannedBytes += RECORD_BYTES + size(logged.key()) + size(logged.value());
      timedOut = nanos.getAsLong() - scanUntilNanos > 0;
    }
  }

  private static long memoryBytes(LogRecord logged) {
    long total = RECORD_BYTES + size(logged.key()) + size(logged.value());
    for (Header header : logged.headers()) {
      total +=
          RECORD_BYTES
              + size(header.name().getBytes(StandardCharsets.UTF_8))
              + size(header.value());
    }
    return total;
  }

  private static long size(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  /** Returns true if the chunk has reached a limit, so its batches may have more records. */
  boolean isFull() {
    return bytes >= bytesMax || scannedBytes >= SCANNED_BYTES_MAX || timedOut;
  }

  /** Returns the offset after the last record that was scanned. */
  long nextOffset() {
    return nextOffset;
  }

  /** The memory of the last record, by which the chunk may exceed its size. */
  int lastRecordBytes() {
    return (int) Math.min(Integer.MAX_VALUE, lastBytes);
  }

  List<LogRecord> records() {
    return records;
  }
}
