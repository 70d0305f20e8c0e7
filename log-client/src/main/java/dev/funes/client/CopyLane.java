package dev.funes.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writes a copy's records to one target partition, with one batch in flight. Each append is
 * conditional on the last known end offset, so a delayed batch, from this process or a killed one,
 * cannot be written unnoticed.
 *
 * <p>Only the copy's thread uses it.
 */
final class CopyLane {
  private static final int BATCH_RECORDS_MAX = 5_000;
  private static final int BATCH_BYTES_MAX = 512 << 10;
  private static final long PAUSE_NANOS_MAX = 50_000_000;

  private final TopicPartition target;
  private final String id;
  private final Producer producer;
  private final CopyTail tail;
  private final CopyTopics topics;
  // For each source partition, the offset below which all records for this target have been copied.
  private final SortedMap<TopicPartition, Long> progress = new TreeMap<>();
  private List<ConsumedRecord> buffered = new ArrayList<>();
  private long bufferedBytes;
  private List<ConsumedRecord> sent = List.of();
  private SortedMap<TopicPartition, Long> sentPosition = new TreeMap<>();
  private @Nullable CompletableFuture<List<RecordPosition>> inFlight;
  private @Nullable RuntimeException permanentFailure;
  private long end;
  private long copied;
  private long skipped;

  /** Recovers the progress of an earlier copy with the same id. */
  CopyLane(
      TopicPartition target,
      String id,
      Producer producer,
      CopyTail tail,
      CopyTopics topics,
      CopyCheckpoint checkpoint) {
    this.target = target;
    this.id = id;
    this.producer = producer;
    this.tail = tail;
    this.topics = topics;
    this.end = tail.offset(target, new LogPosition.Start());
    long start = end;
    long marked = readProgress();
    checkpoint
        .end(target.partition())
        .ifPresent(saved -> recover(checkpoint, saved, start, marked));
  }

  /**
   * Uses the stored progress if the record with the last header may have been removed.
   *
   * @param saved the end offset at the stored point
   * @param marked the offset after the last record with a header that is left, or 0
   */
  private void recover(CopyCheckpoint checkpoint, long saved, long start, long marked) {
    if (checkpoint.isIncomplete()
        && tail.hasLostRecords(target, start, Math.max(saved, marked), end)) {
      throw topics.lostProgress(target);
    }
    if (marked < saved && saved <= end && tail.hasLostRecords(target, start, marked, saved)) {
      checkpoint.position().forEach((source, offset) -> progress.merge(source, offset, Math::max));
    }
  }

  long end() {
    return end;
  }

  /** Returns the offset at which to resume a source partition, or null if there is no progress. */
  @Nullable Long next(TopicPartition source) {
    return progress.get(source);
  }

  /** Returns a snapshot of the offsets at which to resume. */
  Map<TopicPartition, Long> progress() {
    return Map.copyOf(progress);
  }

  /**
   * Buffers a record, and sends the batch if it is full.
   *
   * @param position the copy's position after this record
   */
  void add(ConsumedRecord record, SortedMap<TopicPartition, Long> position) {
    if (permanentFailure != null) {
      throw permanentFailure;
    }
    if (isDone(record)) {
      skipped++;
      return;
    }
    buffered.add(record);
    bufferedBytes +=
        RecordSize.bytes(record.record().key(), record.record().value(), record.record().headers());
    if (buffered.size() >= BATCH_RECORDS_MAX || bufferedBytes >= BATCH_BYTES_MAX) {
      send(position);
    }
  }

  /** Waits for the previous batch, then sends the buffered records asynchronously. */
  void send(SortedMap<TopicPartition, Long> position) {
    settle();
    if (!buffered.isEmpty()) {
      sent = buffered;
      sentPosition = new TreeMap<>(progress);
      position.forEach((source, offset) -> sentPosition.merge(source, offset, Math::max));
      buffered = new ArrayList<>();
      bufferedBytes = 0;
      append();
    }
  }

  /** Waits until the batch in flight is in the log. */
  void settle() {
    if (permanentFailure != null) {
      throw permanentFailure; // Later batches would hide the gap that the failed one left.
    }
    try {
      awaitInFlight();
    } catch (RuntimeException e) {
      permanentFailure = e;
      throw e;
    }
  }

  private void awaitInFlight() {
    int attempts = 0;
    while (inFlight != null) {
      try {
        long stored = inFlight.join().stream().filter(each -> !each.isDuplicate()).count();
        end += stored;
        copied += stored;
        skipped += sent.size() - stored;
        sentPosition.forEach((source, offset) -> progress.merge(source, offset, Math::max));
        inFlight = null;
      } catch (CompletionException e) {
        inFlight = null;
        if (!(e.getCause() instanceof FunesException failure) || !needsRecovery(failure.code())) {
          throw e.getCause() instanceof FunesException failure ? failure : e;
        }
        if (++attempts > 1) {
          LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(PAUSE_NANOS_MAX));
        }
        var unused = readProgress();
        topics.checkTarget();
        appendRest();
      }
    }
  }

  /** Returns true if another writer has appended, or the outcome is unknown. */
  private static boolean needsRecovery(ErrorCode code) {
    return code == ErrorCode.OFFSET_CONFLICT || code == ErrorCode.UNKNOWN_OUTCOME;
  }

  private void appendRest() {
    List<ConsumedRecord> rest = sent.stream().filter(record -> !isDone(record)).toList();
    skipped += sent.size() - rest.size();
    sent = rest;
    if (!rest.isEmpty()) {
      append();
    }
  }

  private void append() {
    // Another copy with this id may be further ahead in some source partitions.
    progress.forEach((source, offset) -> sentPosition.merge(source, offset, Math::max));
    List<ProducerRecord> records = new ArrayList<>(sent.size());
    for (int i = 0; i < sent.size(); i++) {
      boolean isLast = i == sent.size() - 1;
      records.add(CopyMark.copy(sent.get(i), target, id, isLast ? sentPosition : null, topics));
    }
    inFlight = producer.appendBatch(target, OptionalLong.of(end), records);
  }

  /** Returns the offset after the last record with a position among the new ones, or 0. */
  private long readProgress() {
    long newEnd = tail.offset(target, new LogPosition.End());
    CopyTail.Mark mark = tail.last(target, end, newEnd);
    if (mark != null) {
      mark.position().forEach((source, offset) -> progress.merge(source, offset, Math::max));
    }
    end = newEnd;
    return mark == null ? 0 : mark.offset() + 1;
  }

  boolean isDone(ConsumedRecord record) {
    Long next = progress.get(record.topicPartition());
    return next != null && record.offset() < next;
  }

  long copied() {
    return copied;
  }

  long skipped() {
    return skipped;
  }
}
