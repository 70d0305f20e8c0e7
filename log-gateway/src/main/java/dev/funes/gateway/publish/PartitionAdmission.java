package dev.funes.gateway.publish;

import dev.funes.broker.QueueBacklog;
import dev.funes.proto.v1.QueueSettings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of this node's messages fit into one partition of a queue, in the order in which
 * they ask. Thread-safe.
 *
 * <p>A decision uses a reading of the backlog that began after the message arrived, plus the
 * messages that the reading may have missed. That can count a message twice, so a rejection needs a
 * reading during which none was in flight. Pipelined messages share readings.
 */
final class PartitionAdmission {
  /** How long a rejection waits for a consumer that has credit to take records. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long REREAD_MILLIS = 2;
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * A message that asks for a place.
   *
   * @param written completes when the message is committed, or will not be
   * @param admitted its dependants must not run on the completing thread, which holds a lock
   */
  record Request(
      QueueSettings limits,
      long bytes,
      long arrivedNanos,
      CompletableFuture<?> written,
      CompletableFuture<Boolean> admitted) {}

  private final Supplier<CompletableFuture<QueueBacklog>> reader;
  private final Executor executor;
  private final Deque<Request> waiting = new ArrayDeque<>();

  private QueueBacklog backlog = new QueueBacklog(0, 0, false);
  private @Nullable Throwable failure;
  private boolean hasRead;
  private boolean isReading;

  /** The backlog or the failure applies to the messages that arrived before this time. */
  private long readNanos = System.nanoTime();

  /** The last time at which a message was admitted. */
  private long progressNanos = System.nanoTime();

  private long inFlight;
  private long inFlightBytes;
  private long unseen;
  private long unseenBytes;

  PartitionAdmission(Supplier<CompletableFuture<QueueBacklog>> reader, Executor executor) {
    this.reader = reader;
    this.executor = executor;
  }

  synchronized void add(Request request) {
    waiting.add(request);
    decide();
  }

  synchronized boolean isIdle() {
    return waiting.isEmpty() && inFlight == 0 && System.nanoTime() - readNanos > IDLE_NANOS;
  }

  private void decide() {
    while (!isReading && !waiting.isEmpty()) {
      Request first = waiting.element();
      if (!hasRead || readNanos - first.arrivedNanos <= 0) {
        read(executor);
      } else if (failure != null) {
        waiting.remove().admitted.completeExceptionally(failure);
      } else if (fits(first)) {
        admit(waiting.remove());
      } else if (inFlight > 0) {
        return;
      } else if (unseen > 0) {
        read(executor);
      } else if (mayShrink(first)) {
        read(CompletableFuture.delayedExecutor(REREAD_MILLIS, TimeUnit.MILLISECONDS, executor));
      } else {
        waiting.remove().admitted.complete(false);
      }
    }
  }

  private boolean fits(Request request) {
    long recordsMax = request.limits.getLengthMax();
    long bytesMax = request.limits.getLengthBytesMax();
    return (recordsMax < 0 || backlog.records() + unseen < recordsMax)
        && (bytesMax < 0 || backlog.bytes() + unseenBytes + request.bytes <= bytesMax);
  }

  private boolean mayShrink(Request request) {
    return backlog.changing()
        && backlog.records() > 0
        && Math.min(readNanos - progressNanos, readNanos - request.arrivedNanos) < PATIENCE_NANOS;
  }

  private void admit(Request request) {
    inFlight++;
    inFlightBytes += request.bytes;
    unseen++;
    unseenBytes += request.bytes;
    progressNanos = System.nanoTime();
    var _ = request.written.whenCompleteAsync((_, _) -> onWritten(request.bytes), executor);
    request.admitted.complete(true);
  }

  private synchronized void onWritten(long bytes) {
    inFlight--;
    inFlightBytes -= bytes;
    decide();
  }

  private void read(Executor start) {
    isReading = true;
    readNanos = System.nanoTime();
    unseen = inFlight;
    unseenBytes = inFlightBytes;
    var _ =
        CompletableFuture.completedFuture(reader)
            .thenComposeAsync(Supplier::get, start)
            .whenCompleteAsync(this::onRead, executor);
  }

  private synchronized void onRead(QueueBacklog result, @Nullable Throwable error) {
    isReading = false;
    hasRead = true;
    failure = error;
    if (error == null) {
      backlog = result;
    } else {
      readNanos = System.nanoTime(); // Otherwise the later messages would wait as long again.
    }
    decide();
  }
}
