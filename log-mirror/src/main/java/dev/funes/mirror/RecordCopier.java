package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.FunesException;
import dev.funes.client.MirrorAdmin;
import dev.funes.client.TopicPartition;
import dev.funes.concurrent.Pacer;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Moves compressed batches in rounds, on its own thread: it reads one round from the source while
 * the previous one is written. Two rounds bound its memory. Thread-safe.
 */
final class RecordCopier implements AutoCloseable {
  private static final long ROUND_BYTES_MAX = 16 << 20;
  private static final long ROUND_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int OBJECT_BYTES = 100;
  private static final int WRITERS = 32;

  private static final Duration POLL = Duration.ofMillis(50);

  private final KafkaSource source;
  private final MirrorAdmin target;
  private final BatchFetcher fetcher;
  private final boolean isPaced;
  private final Pacer pacer;
  private final long roundBytesMax;
  private final Queue<PartitionCopy> added = new ConcurrentLinkedQueue<>();
  private final Map<TopicPartition, PartitionCopy> assigned = new HashMap<>();
  private final ExecutorService writers =
      Executors.newFixedThreadPool(
          WRITERS, Thread.ofPlatform().daemon().name("funes-mirror-write-", 0).factory());
  private final AtomicLong records = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private final CompletableFuture<Void> finished;
  private CompletableFuture<Void> writing = CompletableFuture.allOf();
  private volatile boolean closed;
  private volatile @Nullable String lastFailure;

  /** What a round has read. */
  private static final class Round {
    private final Map<PartitionCopy, BatchFetcher.Batches> slices = new HashMap<>();
    private long heapBytes;
    private long pacedBytes;
  }

  RecordCopier(KafkaSource source, MirrorAdmin target, long bytesPerSecond) {
    this.source = source;
    this.target = target;
    this.isPaced = bytesPerSecond != Pacer.NO_LIMIT;
    this.pacer = new Pacer(bytesPerSecond, Duration.ofMillis(250));
    this.roundBytesMax =
        isPaced ? Math.clamp(bytesPerSecond / 4, 1, ROUND_BYTES_MAX) : ROUND_BYTES_MAX;
    this.fetcher = source.newFetcher((int) roundBytesMax);
    this.finished =
        CompletableFuture.runAsync(
            this::run, Thread.ofPlatform().daemon().name("funes-mirror-read")::start);
  }

  void add(PartitionCopy copy) {
    added.add(copy);
  }

  long records() {
    return records.get();
  }

  long bytes() {
    return bytes.get();
  }

  /** Throws the failure that has ended the thread, if any. */
  void requireAlive() {
    if (finished.isDone()) {
      finished.join();
    }
  }

  static long payloadBytes(LogRecord record) {
    long size = length(record.key()) + length(record.value());
    for (Header header : record.headers()) {
      size += header.name().length() + length(header.value());
    }
    return size;
  }

  private static long length(byte @Nullable [] field) {
    return field == null ? 0 : field.length;
  }

  private void run() {
    try (fetcher) {
      while (!closed) {
        assign();
        if (assigned.isEmpty()) {
          pacer.sleepMillis(POLL.toMillis());
        } else {
          write(read());
        }
      }
    } catch (InterruptedException e) {
      // The pacer was closed.
    }
  }

  private void assign() {
    if (assigned.values().removeIf(copy -> !copy.isRunning())) {
      fetcher.retainOnly(assigned.keySet());
    }
    for (PartitionCopy copy = added.poll(); copy != null; copy = added.poll()) {
      assigned.put(copy.partition(), copy);
      fetcher.seek(copy.partition(), copy.end());
    }
  }

  private Round read() {
    Round round = new Round();
    long startNanos = System.nanoTime();
    try {
      do {
        fetcher.poll(POLL).forEach(result -> collect(result, round));
      } while (Math.max(round.heapBytes, round.pacedBytes) < roundBytesMax
          && !closed
          && (!writing.isDone() || System.nanoTime() - startNanos < ROUND_NANOS_MIN));
    } catch (KafkaException e) {
      lastFailure = "cannot read the source: " + MirrorException.reason(e);
      assigned.values().forEach(PartitionCopy::abandon);
    }
    return round;
  }

  private void collect(BatchFetcher.Result result, Round round) {
    PartitionCopy copy = requireNonNull(assigned.get(result.partition()));
    switch (result) {
      case BatchFetcher.Failed failed -> copy.fail(failed.cause());
      case BatchFetcher.Batches(var partition, var batches, boolean fromKafka) -> {
        round
            .slices
            .computeIfAbsent(
                copy, _ -> new BatchFetcher.Batches(partition, new ArrayList<>(), fromKafka))
            .batches()
            .addAll(batches);
        try {
          for (SourceBatch batch : batches) {
            round.heapBytes += batch.bytes().remaining() + OBJECT_BYTES;
            round.pacedBytes += isPaced ? batch.uncompressedBytes() : 0;
          }
        } catch (KafkaException e) {
          copy.fail(e);
        }
      }
    }
  }

  /** Returns why reading has failed, or null if it has not since the last call. */
  @Nullable String takeFailure() {
    String failure = lastFailure;
    lastFailure = null;
    return failure;
  }

  private void write(Round round) throws InterruptedException {
    if (!round.slices.isEmpty()) {
      abandonRecreated(round.slices.keySet());
      pacer.spent(round.pacedBytes);
    }
    writing.join();
    writing =
        CompletableFuture.allOf(
            round.slices.entrySet().stream()
                .map(each ->
                    CompletableFuture.runAsync(
                        () -> write(each.getKey(), each.getValue()), writers))
                .toArray(CompletableFuture<?>[]::new));
    if (round.heapBytes > 2 * ROUND_BYTES_MAX) {
      writing.join(); // Its large batches take the memory of both rounds.
    }
  }

  private void write(PartitionCopy copy, BatchFetcher.Batches slice) {
    try {
      if (!closed && copy.isRunning()) {
        var origin = slice.fromKafka() ? PartitionCopy.Origin.KAFKA : PartitionCopy.Origin.FUNES;
        copy.append(target, slice.batches(), Long.MAX_VALUE, origin, this::count);
      }
    } catch (FunesException e) {
      copy.fail(e);
    } catch (KafkaException e) {
      copy.fail(e);
    }
  }

  private void count(long copiedRecords, long copiedBytes) {
    records.addAndGet(copiedRecords);
    bytes.addAndGet(copiedBytes);
  }

  /** A fetch follows a name, so it would continue in a new topic at the old position. */
  private void abandonRecreated(Set<PartitionCopy> copies) {
    try {
      var topics =
          source.describe(
              copies.stream().map(copy -> copy.partition().topic()).collect(Collectors.toSet()));
      for (PartitionCopy copy : copies) {
        KafkaSource.Topic topic = topics.get(copy.partition().topic());
        if (topic == null || !topic.id().equals(copy.mirror().sourceId())) {
          copy.abandon();
        }
      }
    } catch (MirrorException e) {
      lastFailure = e.getMessage();
      copies.forEach(PartitionCopy::abandon);
    }
  }

  @Override
  public void close() {
    closed = true;
    pacer.close();
    finished.exceptionally(_ -> null).join();
    writers.close();
  }
}
