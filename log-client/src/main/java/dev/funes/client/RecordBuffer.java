package dev.funes.client;

import dev.funes.record.Header;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Batches a producer's records, and bounds the size of the unacknowledged ones.
 *
 * <p>Thread-safe. Any thread appends, and blocks while the buffer is full. The sender takes and
 * completes batches.
 */
final class RecordBuffer {
  /** The heap overhead of a record, mostly its future. */
  private static final int RECORD_OVERHEAD_BYTES = 64;

  private static final int SPARE_BUILDERS_MAX = 16;

  /** A larger record gets a batch of its own, so that it fails alone if the node rejects it. */
  private static final int SHARED_RECORD_BYTES_MAX = 1 << 20;

  /**
   * The factor by which a batch may grow while it waits behind others of its partition. Few batches
   * can be in flight, so larger ones sustain throughput when acknowledgements are slow.
   */
  private static final int GROWTH = 16;

  /** Just under 1 MiB: with headers, it fits a GC region of a small heap and half a Raft entry. */
  private static final int GROWN_BATCH_BYTES_MAX = (1 << 20) - 256;

  /** This many grown batches fill a Raft entry at the default batch size. */
  private static final int STICKY_BATCHES = 2;

  /**
   * The adaptive linger while batches are in flight to the same node. The node would queue the
   * batch anyway, and batches that are sent together cost all nodes less.
   */
  private static final long SAME_NODE_LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ClientConfig config;
  private final int batchBytes;
  private final LongSupplier nanoClock;
  private final Runnable wakeSender;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition capacityAvailable = lock.newCondition();
  private final Map<TopicPartition, PendingBatches> lanes = new HashMap<>();
  private final ArrayDeque<RecordBatchBuilder> spareBuilders = new ArrayDeque<>();
  private final Set<ProducerBatch> unsettled = new LinkedHashSet<>();
  private List<PendingBatches> signalled = new ArrayList<>();
  private int grownBatchBytes;
  private long freeBytes;
  private boolean closed;

  RecordBuffer(ClientConfig config, LongSupplier nanoClock, Runnable wakeSender) {
    this.config = config;
    this.batchBytes = config.batchBytes();
    this.nanoClock = nanoClock;
    this.wakeSender = wakeSender;
    this.freeBytes = config.bufferBytes();
    growUpTo(Integer.MAX_VALUE);
  }

  /** Applies the cluster's limit on the size of a batch; 0 if the node did not report one. */
  void limitBatches(int bytesMax) {
    growUpTo(bytesMax > 0 ? bytesMax : Integer.MAX_VALUE);
  }

  /** Limits the growth of new batches to this size, including the header. */
  void growUpTo(int bytes) {
    lock.lock();
    try {
      int limit = Math.min(bytes, GROWN_BATCH_BYTES_MAX);
      grownBatchBytes = Math.max(batchBytes, Math.min(GROWTH * batchBytes, limit));
      spareBuilders.clear();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Adds a record, blocking while the buffer is full.
   *
   * @param recordBytes its {@link RecordSize}, within the limit
   * @param topicBytesMax the topic's batch size limit
   * @return true if a batch was sealed, so the sticky partition may change
   * @throws FunesException TIMEOUT if the buffer stayed full, or CLOSED
   */
  boolean append(
      TopicPartition partition,
      long timestampMillis,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<Header> headers,
      long recordBytes,
      int topicBytesMax,
      SendCallback callback,
      long blockMillisMax) {
    boolean wake = false;
    lock.lock();
    try {
      long reserved = Math.min(config.bufferBytes(), recordBytes + RECORD_OVERHEAD_BYTES);
      reserve(reserved, blockMillisMax);
      PendingBatches lane = lanes.computeIfAbsent(partition, PendingBatches::new);
      ProducerBatch before = lane.open;
      if (before == null
          || isLarge(recordBytes)
          || before.isFull(sizeLimitBefore(recordBytes, topicBytesMax))
          || !before.append(timestampMillis, key, value, headers, reserved, callback)) {
        lane.seal();
        ProducerBatch next = open(lane, recordBytes);
        if (!next.append(timestampMillis, key, value, headers, reserved, callback)) {
          throw new IllegalStateException(
              "a new batch cannot hold a record of %d bytes".formatted(recordBytes));
        }
        wake = true;
      }
      if (lane.open != null
          && (recordBytes > SHARED_RECORD_BYTES_MAX
              || lane.open.isFull(sealedAtBytes(lane, recordBytes)))) {
        lane.seal();
        wake = true;
      }
      if (wake) {
        signal(lane);
      }
      return lane.open == null || (before != null && before != lane.open);
    } finally {
      lock.unlock();
      if (wake) {
        wakeSender.run();
      }
    }
  }

  /**
   * Returns the size at which to seal the open batch. Behind a sealed batch it keeps growing
   * without a signal, since the sender will return for the sealed one. It is sealed once another
   * record of this size would not fit, because that record would be left alone in a new batch when
   * the sticky partition changes.
   */
  private int sealedAtBytes(PendingBatches lane, long recordBytes) {
    long next = recordBytes + RecordSize.LENGTH_BYTES_MAX + RecordSize.DELTA_BYTES_MAX;
    return (int)
        Math.max(
            0,
            Math.min(
                grownBatchBytes - next, lane.sealed.isEmpty() ? fullBytes() : grownBatchBytes));
  }

  /**
   * Returns the size at which a batch is ready. With half of the buffer in use, a batch would only
   * be queued, so it keeps growing; otherwise a producer with many partitions would send small
   * batches under any load. That does not apply with a long linger, which may itself be what fills
   * the buffer.
   */
  private int fullBytes() {
    boolean grows = isHalfFull() && config.linger().toNanos() <= SAME_NODE_LINGER_NANOS;
    return grows ? grownBatchBytes : batchBytes;
  }

  /** The size up to which a batch can take the record. */
  private static int sizeLimitBefore(long recordBytes, int topicBytesMax) {
    long next = recordBytes + RecordSize.LENGTH_BYTES_MAX + RecordSize.DELTA_BYTES_MAX;
    return (int) Math.max(0, topicBytesMax - next);
  }

  private boolean isHalfFull() {
    return freeBytes < config.bufferBytes() / 2;
  }

  /**
   * Returns true if the record must start a batch, because the offset and timestamp deltas could
   * take it over a size limit.
   */
  private boolean isLarge(long recordBytes) {
    return recordBytes + RecordSize.DELTA_BYTES_MAX
        > Math.min(config.recordBytesMax(), SHARED_RECORD_BYTES_MAX);
  }

  /**
   * Returns the bytes after which the sticky partition changes: one grown batch, or several under
   * back-pressure, because nodes fsync each partition's file separately.
   */
  int stickyBytesMax() {
    lock.lock();
    try {
      int slackBytes = grownBatchBytes / 4; // Batches are never completely full.
      return isHalfFull() ? STICKY_BATCHES * grownBatchBytes - slackBytes : grownBatchBytes;
    } finally {
      lock.unlock();
    }
  }

  private void reserve(long bytes, long blockMillisMax) {
    long left = TimeUnit.MILLISECONDS.toNanos(blockMillisMax);
    while (freeBytes < bytes && !closed) {
      try {
        if (left <= 0) {
          throw new FunesException(
              ErrorCode.TIMEOUT,
              "the buffer of %d bytes (bufferBytes) was still full after %d ms"
                  .formatted(config.bufferBytes(), blockMillisMax),
              "bufferBytes",
              config.bufferBytes(),
              null);
        }
        left = capacityAvailable.awaitNanos(left);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new FunesException(
            ErrorCode.TIMEOUT, "interrupted while waiting for buffer space", e);
      }
    }
    if (closed) {
      throw new FunesException(ErrorCode.CLOSED, "the producer is closed");
    }
    freeBytes -= bytes;
  }

  private ProducerBatch open(PendingBatches lane, long recordBytes) {
    long needed = RecordBatch.HEADER_BYTES + RecordSize.LENGTH_BYTES_MAX + recordBytes;
    RecordBatchBuilder builder =
        needed > grownBatchBytes
            ? new RecordBatchBuilder(config.compression(), (int) needed)
            : spareBuilders.poll();
    if (builder == null) {
      builder = new RecordBatchBuilder(config.compression(), grownBatchBytes);
    }
    ProducerBatch batch = new ProducerBatch(lane.partition, builder, nanoClock.getAsLong());
    lane.open = batch;
    unsettled.add(batch);
    return batch;
  }

  private void signal(PendingBatches lane) {
    if (!lane.signalled) {
      lane.signalled = true;
      signalled.add(lane);
    }
  }

  /** Returns the lanes in which a batch was opened, filled or flushed since the last call. */
  List<PendingBatches> signalledLanes() {
    lock.lock();
    try {
      if (signalled.isEmpty()) {
        return List.of();
      }
      List<PendingBatches> taken = signalled;
      signalled = new ArrayList<>();
      taken.forEach(lane -> lane.signalled = false);
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Takes a lane's next batch if it is full, flushed or past its linger; otherwise returns null.
   */
  @Nullable ProducerBatch takeReady(PendingBatches lane, InFlightState inFlight, long nowNanos) {
    lock.lock();
    try {
      if (lane.sealed.isEmpty()
          && lane.open != null
          && lingerLeft(lane.open, inFlight, nowNanos) <= 0) {
        lane.seal();
      }
      return lane.sealed.poll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Returns the nanoseconds until a batch is ready, or {@code Long.MAX_VALUE} for an empty lane.
   */
  long readyInNanos(PendingBatches lane, InFlightState inFlight, long nowNanos) {
    lock.lock();
    try {
      if (!lane.sealed.isEmpty()) {
        return 0;
      }
      return lane.open == null
          ? Long.MAX_VALUE
          : Math.max(0, lingerLeft(lane.open, inFlight, nowNanos));
    } finally {
      lock.unlock();
    }
  }

  private long lingerLeft(ProducerBatch batch, InFlightState inFlight, long nowNanos) {
    if (batch.flushRequested || batch.isFull(fullBytes())) {
      return 0;
    }
    long linger = config.linger().toNanos();
    if (config.lingerAdapts()) {
      linger =
          switch (inFlight) {
            case NONE -> 0;
            case OTHER_NODE -> linger;
            case SAME_NODE -> SAME_NODE_LINGER_NANOS;
          };
    }
    return batch.createdNanos + linger - nowNanos;
  }

  /** Takes the next batch of a lane that was created by then; null when there is none. */
  @Nullable ProducerBatch takeCreatedBy(PendingBatches lane, long nanos) {
    lock.lock();
    try {
      if (lane.sealed.isEmpty() && lane.open != null && lane.open.createdNanos - nanos <= 0) {
        lane.seal();
      }
      ProducerBatch first = lane.sealed.peek();
      return first != null && first.createdNanos - nanos <= 0 ? lane.sealed.poll() : null;
    } finally {
      lock.unlock();
    }
  }

  /** True when the lane holds nothing; the next append signals it. */
  boolean isEmpty(PendingBatches lane) {
    lock.lock();
    try {
      return lane.open == null && lane.sealed.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  void recycle(@Nullable RecordBatchBuilder builder) {
    lock.lock();
    try {
      if (builder != null
          && builder.batchBytesMax() == grownBatchBytes
          && spareBuilders.size() < SPARE_BUILDERS_MAX) {
        spareBuilders.add(builder);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the last failure of the oldest batch that is being retried, or null. */
  @Nullable CallFailure lastFailure() {
    lock.lock();
    try {
      for (ProducerBatch batch : unsettled) {
        CallFailure failure = batch.lastFailure;
        if (failure != null) {
          return failure;
        }
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /** Returns true if every batch has completed. */
  boolean isSettled() {
    lock.lock();
    try {
      return unsettled.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  /** Frees a completing batch's buffer space. Call it once per batch. */
  void release(ProducerBatch batch) {
    lock.lock();
    try {
      freeBytes += batch.reservedBytes;
      capacityAvailable.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Stops tracking a batch after its callbacks have run. */
  void remove(ProducerBatch batch) {
    lock.lock();
    try {
      unsettled.remove(batch);
    } finally {
      lock.unlock();
    }
  }

  /** Ends the linger of all incomplete batches, and returns them. */
  List<ProducerBatch> requestFlush() {
    List<ProducerBatch> pending;
    lock.lock();
    try {
      pending = List.copyOf(unsettled);
      for (ProducerBatch batch : pending) {
        batch.flushRequested = true;
        PendingBatches lane = lanes.get(batch.partition);
        if (lane != null) {
          signal(lane);
        }
      }
    } finally {
      lock.unlock();
    }
    wakeSender.run();
    return pending;
  }

  /** Empties every lane, and returns all unsettled batches for the caller to settle. */
  List<ProducerBatch> takeAll() {
    lock.lock();
    try {
      if (unsettled.isEmpty()) {
        return List.of();
      }
      lanes.clear();
      signalled.clear();
      return List.copyOf(unsettled);
    } finally {
      lock.unlock();
    }
  }

  /** Rejects further records, and returns the incomplete batches. */
  List<ProducerBatch> close() {
    lock.lock();
    try {
      closed = true;
      capacityAvailable.signalAll();
      return List.copyOf(unsettled);
    } finally {
      lock.unlock();
    }
  }
}
