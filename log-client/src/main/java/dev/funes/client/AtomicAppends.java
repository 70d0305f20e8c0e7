package dev.funes.client;

import dev.funes.proto.v1.Appended;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a producer's atomic appends, which bypass its batching. They have their own producer id and
 * sequence numbers, and each partition has at most one in flight.
 *
 * <p>Thread-safe. Each partition with pending appends has a thread that sends and retries them.
 */
final class AtomicAppends {
  private static final int PERMIT_BYTES = 1 << 10;

  private final ClientConfig config;
  private final AppendCalls calls;
  private final Semaphore capacity; // in units of PERMIT_BYTES
  private final int capacityPermits;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(ClientThreads.lightweight("funes-append"));
  private final Set<AtomicAppend> open = ConcurrentHashMap.newKeySet();
  private final Map<TopicPartition, AppendLane> lanes = new HashMap<>(); // guarded by itself
  private volatile boolean closed;

  /** The appends of one partition, in the order of their calls. Guarded by the map of lanes. */
  private static final class AppendLane {
    final ArrayDeque<AtomicAppend> waiting = new ArrayDeque<>();
    final AppendSequence sequence = new AppendSequence(); // used only by the lane's thread
    boolean running;
  }

  AtomicAppends(ClientConfig config, AppendCalls calls) {
    this.config = config;
    this.calls = calls;
    this.capacityPermits =
        (int)
            Math.min(
                Integer.MAX_VALUE,
                Math.max(config.bufferBytes(), AtomicAppend.BATCH_BYTES_MAX) / PERMIT_BYTES);
    this.capacity = new Semaphore(capacityPermits, true);
  }

  /** Queues an append. Blocks while the buffer is full, and throws FunesException on timeout. */
  CompletableFuture<List<RecordPosition>> add(AtomicAppend append) {
    acquireCapacity(permits(append));
    CompletableFuture<List<RecordPosition>> future = append.future();
    open.add(append);
    synchronized (lanes) {
      if (!closed) {
        AppendLane lane = lanes.computeIfAbsent(append.partition, added -> new AppendLane());
        lane.waiting.add(append);
        if (!lane.running) {
          lane.running = true;
          threads.execute(() -> run(lane));
        }
        return future;
      }
    }
    settle(append, () -> append.fail(closed()));
    return future;
  }

  long throttleNotices() {
    return calls.throttleNotices();
  }

  private int permits(AtomicAppend append) {
    return Math.min(capacityPermits, append.sizeBytes() / PERMIT_BYTES + 1);
  }

  private void settle(AtomicAppend append, Runnable outcome) {
    capacity.release(permits(append)); // Release first, because callbacks may append.
    outcome.run();
    open.remove(append);
  }

  private void acquireCapacity(int permits) {
    try {
      if (capacity.tryAcquire(permits, config.maxBlock().toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunesException(ErrorCode.TIMEOUT, "interrupted while waiting for buffer space", e);
    }
    throw new FunesException(
        ErrorCode.TIMEOUT,
        "the buffer of %d bytes (bufferBytes) was still full after %d ms (maxBlock)"
            .formatted(config.bufferBytes(), config.maxBlock().toMillis()));
  }

  private void run(AppendLane lane) {
    while (true) {
      AtomicAppend next;
      synchronized (lanes) {
        next = lane.waiting.poll();
        if (next == null) {
          lane.running = false;
          return;
        }
      }
      append(lane.sequence, next);
    }
  }

  private void append(AppendSequence sequence, AtomicAppend append) {
    Runnable outcome;
    try {
      Appended result = calls.append(append, sequence, () -> closed);
      outcome = () -> append.succeed(result);
    } catch (FunesException e) {
      outcome = () -> append.fail(closed ? closed() : e);
    } catch (RuntimeException e) {
      FunesException failure =
          new FunesException(ErrorCode.INTERNAL, "the producer failed unexpectedly: " + e, e);
      outcome = () -> append.fail(failure);
    }
    settle(append, outcome);
  }

  private static FunesException closed() {
    return new FunesException(ErrorCode.CLOSED, "the producer was closed");
  }

  /** Returns the last failure of any append that is being retried, or null. */
  @Nullable CallFailure lastFailure() {
    for (AtomicAppend append : open) {
      CallFailure failure = append.lastFailure;
      if (failure != null) {
        return failure;
      }
    }
    return null;
  }

  /** Returns a future that completes normally when all appends so far have succeeded or failed. */
  CompletableFuture<@Nullable Void> settled() {
    return CompletableFuture.allOf(
            open.stream().map(AtomicAppend::future).toArray(CompletableFuture<?>[]::new))
        .handle((done, failure) -> null);
  }

  /** Fails the pending appends. */
  void close(Duration timeout) {
    synchronized (lanes) {
      closed = true;
    }
    threads.shutdownNow();
    try {
      var unused = threads.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
