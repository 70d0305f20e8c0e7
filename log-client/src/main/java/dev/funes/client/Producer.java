package dev.funes.client;

import dev.funes.proto.v1.AllocateProducerIdRequest;
import dev.funes.proto.v1.AllocateProducerIdResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.record.Murmur2;
import dev.funes.record.PublisherIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to topics. Thread-safe; share one producer across an application.
 *
 * <p>The producer batches records by partition and sends a batch when it is full or its linger has
 * expired. A record goes to the partition that it specifies. Otherwise its key selects the
 * partition, with the same hash as Kafka's Java producer. Records without a key go to one partition
 * for a short time, and then to the next.
 *
 * <p>The producer is idempotent. Each batch carries a producer id and a sequence number, so a retry
 * never writes it twice, and the records of a partition stay in the order in which they were sent.
 * Transient failures, such as a leader change or an overloaded node, are retried for up to {@link
 * ClientConfig#deliveryTimeout()}.
 *
 * <p>If a batch fails permanently, its records fail and later batches are still sent. If it is
 * unknown whether the failed batch was written, later batches whose own outcome is unknown also
 * fail with UNKNOWN_OUTCOME.
 */
public final class Producer implements AutoCloseable {
  /**
   * The maximum uncompressed size of a batch written by {@link #appendAt} or {@link
   * #appendAtomically}: 4 MiB. Nodes can be configured with a lower limit.
   */
  public static final int ATOMIC_BYTES_MAX = AtomicAppend.BATCH_BYTES_MAX;

  /** The time that the sender gets to fail expired records during close. */
  private static final Duration EXPIRY_GRACE = Duration.ofSeconds(5);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final ClientConfig config;
  private final NodeConnections connections;
  private final UnaryCalls calls;
  private final TopicMetadataCache routes;
  private final BatchSender sender;
  private final AtomicAppends appends;

  private Producer(ClientConfig config, NodeConnections connections) {
    this.config = config;
    this.connections = connections;
    this.calls = new UnaryCalls(connections, config.requestTimeout());
    this.routes =
        new TopicMetadataCache(TopicLookup.over(connections, config), config.deliveryTimeout());
    this.sender =
        new BatchSender(
            config,
            connections,
            routes,
            this::allocateIdentity,
            connections::channel,
            System::nanoTime);
    sender.buffer().growUpTo(config.batchBytes()); // Until the cluster reports its limit.
    this.appends =
        new AtomicAppends(
            config, new AppendCalls(config, connections, routes, this::allocateIdentity));
  }

  /** Creates a producer. It connects when the first record is sent. */
  public static Producer open(ClientConfig config) {
    return open(config, WaitListener.NONE);
  }

  /** Like {@link #open(ClientConfig)}, and reports what the producer is waiting for. */
  public static Producer open(ClientConfig config, WaitListener waits) {
    Producer producer = new Producer(config, new NodeConnections(config, System::nanoTime, waits));
    producer.sender.start();
    var unused = WaitReporter.poll(producer.connections, waits, producer::awaited);
    return producer;
  }

  BatchSender sender() {
    return sender;
  }

  UnaryCalls calls() {
    return calls;
  }

  private @Nullable String awaited() {
    return trouble().map(why -> "the cluster to accept records: " + why.getMessage()).orElse(null);
  }

  private ProducerIdentity allocateIdentity() {
    AllocateProducerIdResponse response =
        calls.call(
            LogServiceGrpc.getAllocateProducerIdMethod(),
            AllocateProducerIdRequest.getDefaultInstance());
    sender.buffer().limitBatches(response.getBatchBytesMax());
    return new ProducerIdentity(response.getProducerId(), (short) response.getProducerEpoch());
  }

  /**
   * Sends a record asynchronously. The future completes when a majority of replicas have fsynced
   * the record. An invalid record or a cluster failure is never thrown: the future fails with a
   * {@link FunesException} instead.
   *
   * <p>This method blocks while the buffer is full, for up to {@link ClientConfig#maxBlock()}. For
   * the first record of a topic it also blocks to look up the partitions, for up to {@link
   * ClientConfig#deliveryTimeout()}. That lookup fails after 3 seconds if no node has ever
   * responded and every address refuses the connection.
   *
   * <p>The futures of one partition complete in offset order on the producer's thread, so dependent
   * actions must not block. A send from that thread does not wait for buffer space, and waits at
   * most {@link ClientConfig#requestTimeout()} for a topic lookup.
   */
  public CompletableFuture<RecordPosition> send(ProducerRecord record) {
    SentRecord sent = new SentRecord();
    send(record, sent);
    return sent;
  }

  /**
   * Sends a record like {@link #send(ProducerRecord)}, but reports the result to a callback, which
   * uses less CPU than a future at high record rates. The callback runs on the producer's thread,
   * or on the calling thread if the record fails before it is buffered.
   */
  public void send(ProducerRecord record, SendCallback callback) {
    try {
      long recordBytes = checkedSize(record);
      TopicMetadataCache.Route route =
          route(record.topic(), record.partition(), record.requiresDeduplication());
      TopicPartition partition =
          new TopicPartition(record.topic(), partition(record, recordBytes, route));
      boolean sealedBatch =
          sender
              .buffer()
              .append(
                  partition,
                  record.timestampMillis() == ProducerRecord.NOW
                      ? System.currentTimeMillis()
                      : record.timestampMillis(),
                  record.key(),
                  record.value(),
                  record.headers(),
                  recordBytes,
                  route.batchBytesMax(),
                  callback,
                  sender.isOwnThread() ? 0 : config.maxBlock().toMillis());
      if (sealedBatch) {
        routes.sealed(partition, sender.buffer().stickyBytesMax());
      }
    } catch (FunesException e) {
      callback.done(null, e);
    }
  }

  /**
   * Appends records as one atomic batch, but only if the partition ends at the expected offset. If
   * several writers expect the same offset, at most one succeeds.
   *
   * <p>Transient failures are retried for up to {@link ClientConfig#deliveryTimeout()}. A retry
   * never writes the batch twice or conflicts with an earlier attempt. Atomic appends to one
   * partition run one at a time in call order, and are not ordered relative to {@link #send}.
   *
   * <p>A topic with {@link Deduplication} leaves out the records whose ids it has stored. If one of
   * those has other content, the append fails with {@code ID_CONFLICT}.
   *
   * <p>This method blocks in the same cases as {@code send}. The future completes with the position
   * of the first record. Dependent actions must not wait for another append to the same partition,
   * because they run on the thread that performs those appends. Failures include:
   *
   * <ul>
   *   <li>{@code OFFSET_CONFLICT}: the partition ends at {@link FunesException#limit()} instead.
   *       Nothing was written.
   *   <li>{@code BATCH_TOO_LARGE} or {@code RECORD_TOO_LARGE}: nothing was written.
   *   <li>{@code INVALID_ARGUMENT}: the offset is negative, the list is empty, or a record names
   *       another topic or partition. Nothing was written.
   *   <li>{@code UNKNOWN_OUTCOME}: the batch may have been written.
   * </ul>
   *
   * @param expectedOffset the expected end offset; 0 for a partition that has never held a record
   */
  public CompletableFuture<RecordPosition> appendAt(
      TopicPartition partition, long expectedOffset, List<ProducerRecord> records) {
    return first(appendBatch(partition, OptionalLong.of(expectedOffset), records));
  }

  /**
   * Appends records as one atomic batch: either all are written at consecutive offsets, or none
   * are. This is {@link #appendAt} without the offset check.
   */
  public CompletableFuture<RecordPosition> appendAtomically(
      TopicPartition partition, List<ProducerRecord> records) {
    return first(appendBatch(partition, OptionalLong.empty(), records));
  }

  /**
   * Like {@link #appendAt}, or without an offset like {@link #appendAtomically}, but returns the
   * position of every record, which shows the {@linkplain RecordPosition#isDuplicate duplicates}.
   */
  public CompletableFuture<List<RecordPosition>> appendBatch(
      TopicPartition partition, OptionalLong expectedOffset, List<ProducerRecord> records) {
    if (expectedOffset.orElse(0) < 0) {
      return CompletableFuture.failedFuture(
          AtomicAppend.invalid(
              "expectedOffset",
              "expectedOffset: " + expectedOffset.orElseThrow() + " is negative"));
    }
    return append(partition, expectedOffset.orElse(AtomicAppend.ANY_OFFSET), records);
  }

  /** Unlike {@code thenApply}, it passes a failure on without wrapping it. */
  private static CompletableFuture<RecordPosition> first(
      CompletableFuture<List<RecordPosition>> all) {
    var first = new CompletableFuture<RecordPosition>();
    var unused =
        all.handle((positions, failure) ->
            failure == null
                ? first.complete(positions.get(0))
                : first.completeExceptionally(failure));
    return first;
  }

  private CompletableFuture<List<RecordPosition>> append(
      TopicPartition partition, long expectedOffset, List<ProducerRecord> records) {
    try {
      AtomicAppend append = AtomicAppend.of(config, partition, expectedOffset, records);
      requirePartition(
          partition,
          route(
              partition.topic(),
              partition.partition(),
              records.stream().anyMatch(ProducerRecord::requiresDeduplication)));
      return appends.add(append);
    } catch (FunesException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Looks the topic up again if it lacks the partition or a window, which may have just been added.
   */
  private TopicMetadataCache.Route route(
      String topic, @Nullable Integer partition, boolean needsWindow) {
    // While the producer's own thread waits, nothing is sent.
    Duration timeout = sender.isOwnThread() ? config.requestTimeout() : config.deliveryTimeout();
    TopicMetadataCache.Route route = routes.topic(topic, timeout);
    if ((partition != null && partition >= route.partitionCount())
        || (needsWindow && !route.deduplicates())) {
      route = routes.refresh(topic, timeout);
    }
    if (needsWindow && !route.deduplicates()) {
      throw AtomicAppend.invalid(PublisherIds.IDEMPOTENCY_KEY, PublisherIds.noWindow(topic));
    }
    return route;
  }

  private long checkedSize(ProducerRecord record) {
    long bytes = RecordSize.bytes(record.key(), record.value(), record.headers());
    if (bytes > config.recordBytesMax()) {
      throw new FunesException(
          ErrorCode.RECORD_TOO_LARGE,
          "record size exceeds the limit of %d bytes (recordBytesMax): the record is %d bytes"
              .formatted(config.recordBytesMax(), bytes),
          "record",
          config.recordBytesMax(),
          null);
    }
    return bytes;
  }

  private static int partition(ProducerRecord record, long bytes, TopicMetadataCache.Route route) {
    Integer named = record.partition();
    if (named == null) {
      byte[] key = route.partitionKey(record);
      return key == null
          ? route.stickyPartition(bytes)
          : Murmur2.partition(key, route.partitionCount());
    }
    requirePartition(new TopicPartition(record.topic(), named), route);
    return named;
  }

  private static void requirePartition(TopicPartition partition, TopicMetadataCache.Route route) {
    if (partition.partition() >= route.partitionCount()) {
      throw new FunesException(
          ErrorCode.UNKNOWN_PARTITION,
          "topic %s has partitions 0 to %d, not %d"
              .formatted(partition.topic(), route.partitionCount() - 1, partition.partition()),
          "partition",
          route.partitionCount(),
          null);
    }
  }

  /**
   * Returns the reason why records are still unacknowledged, or empty if none is known. This is
   * either the last error of a batch that is being retried, such as {@code DISK_FULL}, or {@code
   * TIMEOUT} if a request has had no response for two seconds. The result is informational; the
   * producer keeps retrying.
   */
  public Optional<FunesException> trouble() {
    FunesException trouble = sender.currentFailure();
    return trouble == null
        ? Optional.ofNullable(appends.lastFailure()).map(CallFailure::exception)
        : Optional.of(trouble);
  }

  /**
   * Sends all buffered records without lingering, and waits until each has been acknowledged or has
   * failed. Failures are reported through the records' futures and callbacks.
   *
   * @throws FunesException TIMEOUT if the thread is interrupted
   * @throws IllegalStateException if called on the producer's thread, such as from a callback
   */
  public void flush() {
    try {
      flush(Duration.ofMillis(Long.MAX_VALUE));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunesException(
          ErrorCode.TIMEOUT, "interrupted while waiting for acknowledgements", e);
    }
  }

  /** Returns false if the timeout expired first. */
  private boolean flush(Duration timeout) throws InterruptedException {
    if (sender.isOwnThread()) {
      throw new IllegalStateException(
          "flush() and close() cannot be called on the producer's own thread, such as from a callback");
    }
    List<CompletableFuture<?>> settled = new ArrayList<>();
    settled.add(appends.settled());
    sender.buffer().requestFlush().forEach(batch -> settled.add(batch.settled()));
    try {
      var unused =
          CompletableFuture.allOf(settled.toArray(CompletableFuture<?>[]::new))
              .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("unexpected error while waiting for batches to complete", e);
    }
  }

  /**
   * Flushes and closes the producer. Records that cannot be delivered fail when their {@link
   * ClientConfig#deliveryTimeout()} expires, so this method can block for that long. While a quota
   * delays the records, it waits longer.
   *
   * @throws IllegalStateException if called on the producer's thread, such as from a callback
   */
  @Override
  public void close() {
    try {
      long notices;
      do {
        notices = throttleNotices();
      } while (!flush(config.deliveryTimeout().plus(EXPIRY_GRACE)) && throttleNotices() > notices);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // Close without waiting.
    }
    stop();
  }

  /**
   * Flushes for up to the timeout, and then closes the producer. Records that are still
   * unacknowledged fail with {@code CLOSED}, although they may have been written.
   *
   * @throws IllegalStateException if called on the producer's thread, such as from a callback
   */
  public void close(Duration timeout) {
    try {
      flush(timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // Close without waiting.
    }
    stop();
  }

  private long throttleNotices() {
    return sender.throttleNotices() + appends.throttleNotices();
  }

  private void stop() {
    sender.stop();
    appends.close(STOP_TIMEOUT);
    connections.close();
  }
}
