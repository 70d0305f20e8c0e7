package dev.funes.broker.log;

import dev.funes.broker.FetchResult;
import dev.funes.broker.routing.HiddenBatches;
import dev.funes.filter.Filter;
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
  /** Where the records come from, and which are wanted. */
  record Wanted(String topic, int partition, long from, long until, @Nullable Filter filter) {
    Wanted(String topic, int partition, long from, long until, @Nullable Filter filter) {
      this.topic = topic;
      this.partition = partition;
      this.from = from;
      this.until = until;
      this.filter = filter;
    }

    boolean has(LogRecord record) {
      return filter == null || filter.matches(topic, partition, record);
    }
  }

  /** What a record takes in memory besides its bytes, about; and each of its headers. */
  private static final int RECORD_BYTES = 64;

  /**
   * A filter looks at no more at a time, uncompressed. What is left of a batch is decoded again the
   * next time, so it must not be little.
   */
  private static final long SCANNED_BYTES_MAX = 4L << 20;

  /**
   * Nor for longer, counted from the first record that it looks at, unless it took longer to come
   * to that one. Else, on a busy machine, each piece of a large batch would have one record.
   */
  static final long SCAN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  private final List<LogRecord> records = new ArrayList<>();
  private final Wanted wanted;
  private final int bytesMax;
  private final LongSupplier nanos;
  private final long startedNanos;
  private long scanUntilNanos;
  private long bytes;
  private long scannedBytes;
  private boolean scanning;
  private boolean late;
  private long nextOffset;

  RecordChunk(Wanted wanted, int bytesMax, LongSupplier nanos) {
    this.nanos = nanos;
    this.startedNanos = nanos.getAsLong();
    this.wanted = wanted;
    this.bytesMax = bytesMax;
    this.nextOffset = wanted.from;
  }

  /** Decodes batches until the chunk is full. Returns the offset at which to continue. */
  long fill(PartitionLog.Fetch.Batches found, HiddenBatches hidden) {
    for (RecordBatch batch : RecordBatch.split(found.bytes())) {
      if (!hidden.contains(batch)) {
        batch.forEachWhile(RecordBatch.UNCOMPRESSED_BYTES_MAX, this);
        if (isFull()) {
          return nextOffset;
        }
      }
    }
    return found.nextOffset();
  }

  FetchResult.Content content(long reachedOffset) {
    return wanted.filter != null && records.isEmpty()
        ? new FetchResult.Progress(reachedOffset)
        : new FetchResult.Records(records, reachedOffset);
  }

  /** Takes the record if it is wanted; false when it was the last one. */
  @Override
  public boolean test(LogRecord logged) {
    if (logged.offset() >= wanted.from && logged.offset() < wanted.until) {
      startScan();
      if (wanted.has(logged)) {
        records.add(logged);
        bytes += memoryBytes(logged);
      }
      nextOffset = logged.offset() + 1;
      scanned(logged);
    }
    return !isFull();
  }

  private void startScan() {
    if (!scanning && wanted.filter != null) {
      scanning = true;
      long now = nanos.getAsLong();
      scanUntilNanos = now + Math.max(SCAN_NANOS_MAX, now - startedNanos);
    }
  }

  private void scanned(LogRecord logged) {
    if (wanted.filter != null) {
      scannedBytes += RECORD_BYTES + size(logged.key()) + size(logged.value());
      late = nanos.getAsLong() - scanUntilNanos > 0;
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

  /** Whether there may be more records where the last ones came from. */
  boolean isFull() {
    return bytes >= bytesMax || scannedBytes >= SCANNED_BYTES_MAX || late;
  }

  /** The offset after the last record that was looked at. */
  long nextOffset() {
    return nextOffset;
  }

  List<LogRecord> records() {
    return records;
  }
}
