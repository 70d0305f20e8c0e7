package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.MirrorAdmin;
import dev.funes.client.TopicPartition;
import dev.funes.concurrent.Pacer;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Moves records in rounds, on its own thread: it reads one round from the source while the previous
 * one is written. Two rounds bound its memory. Thread-safe.
 */
final class RecordCopier implements AutoCloseable {
  private static final long ROUND_BYTES_MAX = 16 << 20;
  private static final long ROUND_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
  private static final int OBJECT_BYTES = 100;
  private static final int WRITERS = 32;
  private static final int FETCH_WAIT_MILLIS = 200;
  private static final Duration POLL = Duration.ofMillis(50);

  private final KafkaSource source;
  private final MirrorAdmin target;
  private final KafkaConsumer<byte[], byte[]> consumer;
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

  /** What a round has read of one partition. */
  private static final class Slice {
    private final List<LogRecord> records = new ArrayList<>();
    private long to;
    private long bytes;
  }

  RecordCopier(KafkaSource source, MirrorAdmin target, long bytesPerSecond) {
    this.source = source;
    this.target = target;
    this.consumer = source.newConsumer(FETCH_WAIT_MILLIS);
    this.pacer = new Pacer(bytesPerSecond, Duration.ofMillis(250));
    this.roundBytesMax =
        bytesPerSecond == Pacer.NO_LIMIT
            ? ROUND_BYTES_MAX
            : Math.clamp(bytesPerSecond / 4, 1, ROUND_BYTES_MAX);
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
    try (consumer) {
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
    boolean removed = assigned.values().removeIf(copy -> !copy.isRunning());
    List<PartitionCopy> fresh = Stream.generate(added::poll).takeWhile(Objects::nonNull).toList();
    fresh.forEach(copy -> assigned.put(copy.partition(), copy));
    if (removed || !fresh.isEmpty()) {
      consumer.assign(assigned.keySet().stream().map(KafkaSource::toKafka).toList());
      fresh.forEach(copy -> consumer.seek(KafkaSource.toKafka(copy.partition()), copy.end()));
    }
  }

  private Map<PartitionCopy, Slice> read() {
    Map<PartitionCopy, Slice> round = new HashMap<>();
    long startNanos = System.nanoTime();
    long heapBytes = 0;
    try {
      do {
        heapBytes += collect(consumer.poll(POLL), round);
      } while (heapBytes < roundBytesMax
          && !closed
          && (!writing.isDone() || System.nanoTime() - startNanos < ROUND_NANOS_MIN));
    } catch (KafkaException e) {
      endAffected(e);
    }
    return round;
  }

  /** Returns the approximate heap that the records take. */
  private long collect(ConsumerRecords<byte[], byte[]> polled, Map<PartitionCopy, Slice> round) {
    long heapBytes = 0;
    // The next offset lies beyond the markers and aborted records that follow the last record.
    for (var next : polled.nextOffsets().entrySet()) {
      Slice slice = round.computeIfAbsent(copyOf(next.getKey()), _ -> new Slice());
      slice.to = next.getValue().offset();
      for (var original : polled.records(next.getKey())) {
        LogRecord record = KafkaSource.fromKafka(original);
        long size = payloadBytes(record);
        slice.records.add(record);
        slice.bytes += size;
        heapBytes += size + OBJECT_BYTES * (1L + record.headers().size());
      }
    }
    return heapBytes;
  }

  private void endAffected(KafkaException failure) {
    String reason = MirrorException.reason(failure);
    switch (failure) {
      case LogTruncationException truncation ->
          truncation
              .partitions()
              .forEach(each -> copyOf(each).stop("the source was truncated after a leader change"));
      case InvalidOffsetException range ->
          range.partitions().forEach(each -> copyOf(each).abandon());
      default -> {
        // Only the message says which partition has a corrupt record.
        List<String> words = List.of(reason.split("[.,:]?(\\s+|$)", -1));
        Set<String> denied =
            failure instanceof TopicAuthorizationException denial
                ? denial.unauthorizedTopics()
                : Set.of();
        for (PartitionCopy copy : assigned.values()) {
          if (denied.contains(copy.partition().topic())
              || words.contains(copy.partition().toString())) {
            copy.stop("cannot read the source: " + reason);
          }
          copy.abandon();
        }
        lastFailure = "cannot read the source: " + reason;
      }
    }
  }

  /** Returns why reading has failed, or null if it has not since the last call. */
  @Nullable String takeFailure() {
    String failure = lastFailure;
    lastFailure = null;
    return failure;
  }

  private PartitionCopy copyOf(org.apache.kafka.common.TopicPartition partition) {
    return requireNonNull(assigned.get(KafkaSource.fromKafka(partition)));
  }

  private void write(Map<PartitionCopy, Slice> round) throws InterruptedException {
    if (!round.isEmpty()) {
      abandonRecreated(round.keySet());
      pacer.spent(round.values().stream().mapToLong(slice -> slice.bytes).sum());
    }
    writing.join();
    writing =
        CompletableFuture.allOf(
            round.entrySet().stream()
                .map(
                    each ->
                        CompletableFuture.runAsync(
                            () -> write(each.getKey(), each.getValue()), writers))
                .toArray(CompletableFuture<?>[]::new));
  }

  private void write(PartitionCopy copy, Slice slice) {
    if (!closed && copy.append(target, slice.records, slice.to)) {
      records.addAndGet(slice.records.size());
      bytes.addAndGet(slice.bytes);
    }
  }

  /** Kafka's consumer follows a name, so it would continue in a new topic at the old position. */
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
