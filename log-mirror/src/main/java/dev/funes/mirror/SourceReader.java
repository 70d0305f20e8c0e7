package dev.funes.mirror;

import dev.funes.client.TopicPartition;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed records of one partition of the source at a time, in bounded memory. Not
 * thread-safe.
 */
final class SourceReader implements AutoCloseable {
  private final BatchFetcher fetcher;
  private final Deque<SourceBatch> batches = new ArrayDeque<>();
  private @Nullable BatchRecords records; // Those of the first batch.
  private long position;

  SourceReader(KafkaSource source) {
    this.fetcher = source.newFetcher(Integer.MAX_VALUE);
  }

  void seek(TopicPartition partition, long offset) {
    closeBatch();
    batches.clear();
    fetcher.retainOnly(Set.of());
    fetcher.seek(partition, offset);
    position = offset;
  }

  long position() {
    return position;
  }

  /**
   * Returns the next record, or none if it has only waited or passed a gap.
   *
   * @throws KafkaException if the partition cannot be read
   */
  List<LogRecord> poll(Duration timeout) {
    if (batches.isEmpty()) {
      for (BatchFetcher.Result result : fetcher.poll(timeout)) {
        switch (result) {
          case BatchFetcher.Batches found -> batches.addAll(found.batches());
          case BatchFetcher.Failed failed -> throw failed.cause();
        }
      }
      return List.of();
    }
    if (batches.getFirst().hasRecords()) {
      records = records == null ? new BatchRecords(batches.getFirst(), _ -> {}) : records;
      for (LogRecord record = records.next(); record != null; record = records.next()) {
        if (record.offset() >= position) {
          position = record.offset() + 1;
          return List.of(record);
        }
      }
      closeBatch();
    }
    position = Math.max(position, batches.removeFirst().nextOffset());
    return List.of();
  }

  private void closeBatch() {
    if (records != null) {
      records.close();
      records = null;
    }
  }

  @Override
  public void close() {
    closeBatch();
    fetcher.close();
  }
}
