package dev.funes.client;

import dev.funes.proto.v1.ProduceResponse;
import io.grpc.Channel;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Sends a producer's buffered batches to the nodes and handles the responses.
 *
 * <p>One sender thread does all the work; other threads only post events and wake it. It therefore
 * needs no locks, and each partition's batches are sent in order.
 */
final class BatchSender implements ProduceStream.Events {
  private static final long IDLE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final ClientConfig config;
  private final TopicMetadataCache routes;
  private final LongSupplier nanoClock;
  private final RecordBuffer buffer;
  private final Thread thread = new Thread(this::run, "funes-producer");

  private final ConcurrentLinkedQueue<Runnable> events = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final AtomicLong throttleNotices = new AtomicLong();
  private final CompletableFuture<@Nullable Void> terminated = new CompletableFuture<>();
  private volatile boolean stopped;
  private final SendFailures failures = new SendFailures();

  // Only the sender thread uses the fields below.
  private final Map<TopicPartition, PartitionSender> partitions = new HashMap<>();
  private final Set<PartitionSender> active = new LinkedHashSet<>(); // with pending batches
  private final SenderQueue queue = new SenderQueue();
  private long sweptNanos;
  private final ProduceStreams streams;
  private final LeaderChecks leaderChecks;
  private final ProducerIdSource ids;

  BatchSender(
      ClientConfig config,
      NodeConnections connections,
      TopicMetadataCache routes,
      Supplier<ProducerIdentity> allocateIdentity,
      Function<ServerAddress, Channel> channels,
      LongSupplier nanoClock) {
    this.config = config;
    this.routes = routes;
    this.nanoClock = nanoClock;
    this.buffer = new RecordBuffer(config, nanoClock, this::wake);
    this.streams = new ProduceStreams(connections, routes, channels, this);
    this.leaderChecks = new LeaderChecks(connections);
    this.ids =
        new ProducerIdSource(
            allocateIdentity, this::post, this::onProducerId, this::onProducerIdFailure);
    thread.setDaemon(true);
  }

  void start() {
    sweptNanos = nanoClock.getAsLong();
    thread.start();
  }

  RecordBuffer buffer() {
    return buffer;
  }

  /** Returns the known failure that delays records, or null. Thread-safe. */
  @Nullable FunesException currentFailure() {
    CallFailure failure = buffer.lastFailure();
    if (failure != null) {
      return failure.exception();
    }
    return buffer.isSettled() ? null : failures.current();
  }

  /** Returns the number of throttle notices so far. Thread-safe. */
  long throttleNotices() {
    return throttleNotices.get();
  }

  boolean isOwnThread() {
    return Thread.currentThread().equals(thread);
  }

  void wake() {
    if (!woken.getAndSet(true)) {
      LockSupport.unpark(thread);
    }
  }

  /** Stops the sender thread and fails the pending batches. */
  void stop() {
    stopped = true;
    wake();
    try {
      thread.join(TimeUnit.SECONDS.toMillis(5));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Fails all unsettled batches with the reason, and numbers later ones from 0 under the identity
   * of a transaction. With null, later batches wait. The result completes when that is done, or
   * when the sender has stopped.
   */
  CompletableFuture<?> restart(@Nullable ProducerIdentity identity, FunesException reason) {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    post(() -> {
      streams.open().forEach(ProduceStream::discardRequests);
      partitions.clear();
      active.clear();
      queue.clear();
      failures.clear();
      ids.assign(identity);
      buffer.takeAll().forEach(batch -> settle(batch, reason));
      done.complete(null);
    });
    return CompletableFuture.anyOf(done, terminated);
  }

  @Override
  public void responded(ProduceStream stream, ProduceResponse response) {
    post(() -> handle(stream, response));
  }

  @Override
  public void ended(ProduceStream stream, CallFailure failure) {
    post(() -> {
      // The batches are resent unless the node denied the stream from the start. After a
      // revocation, the next stream shows whether the client still has access.
      boolean keep = failure.isTransient() || (failure.isDenial() && !stream.hasResponded());
      end(stream, keep ? failure : CallFailure.lost(failure.message()));
    });
  }

  @Override
  public void ready() {
    wake();
  }

  private void post(Runnable event) {
    events.add(event);
    wake();
  }

  private void run() {
    FunesException reason = new FunesException(ErrorCode.CLOSED, "the producer was closed");
    try {
      while (!stopped) {
        woken.set(false);
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
          event.run();
        }
        long wait = step(nanoClock.getAsLong());
        if (wait > 0 && !woken.get()) {
          LockSupport.parkNanos(this, Math.min(wait, IDLE_NANOS_MAX));
        }
      }
    } catch (RuntimeException | Error e) {
      LoggerFactory.getLogger(BatchSender.class).error("the producer failed unexpectedly", e);
      reason = new FunesException(ErrorCode.INTERNAL, "the producer failed unexpectedly: " + e, e);
    } finally {
      streams.cancelAll("the producer was closed");
      for (ProducerBatch batch : buffer.close()) {
        settle(batch, reason);
      }
      terminated.complete(null);
    }
  }

  /**
   * Sends all ready batches, and returns the nanoseconds until the next one may be ready. Between
   * sweeps it visits only queued partitions, because thousands may be lingering.
   */
  private long step(long now) {
    for (PendingBatches lane : buffer.signalledLanes()) {
      PartitionSender partition =
          partitions.computeIfAbsent(
              lane.partition, added -> new PartitionSender(lane, config, this::settle));
      active.add(partition);
      queue.add(partition);
    }
    cancelSilentStreams(now);
    if (now - sweptNanos >= IDLE_NANOS_MAX) {
      sweptNanos = now;
      failures.checkUnresponsive(ids, streams, now);
      streams.open().forEach(stream -> checkLeader(stream, now));
      for (PartitionSender partition : List.copyOf(active)) {
        expire(partition, now);
        queue.add(partition);
      }
    }
    for (ProduceStream stream : streams.open()) {
      PartitionSender first;
      while (stream.isReady() && (first = stream.pollWaiting()) != null) {
        run(first, now);
      }
    }
    PartitionSender next;
    while ((next = queue.poll(now)) != null) {
      run(next, now);
    }
    streams.open().forEach(ProduceStream::flush);
    return queue.nanosUntilNext(now);
  }

  private void run(PartitionSender partition, long now) {
    long wait = advance(partition, now);
    if (partition.isEmpty() && buffer.isEmpty(partition.lane)) {
      active.remove(partition);
    } else if (wait < Long.MAX_VALUE) {
      queue.addLater(partition, now + wait);
    }
  }

  private void expire(PartitionSender partition, long now) {
    if (partition.wasThrottledRecently(now)) {
      return;
    }
    partition.expire(now);
    long createdBy = now - config.deliveryTimeout().toNanos();
    ProducerBatch expired;
    while ((expired = buffer.takeCreatedBy(partition.lane, createdBy)) != null) {
      settle(expired, neverSent(expired));
    }
  }

  private FunesException neverSent(ProducerBatch batch) {
    FunesException cause = failures.last();
    return new FunesException(
        cause == null ? ErrorCode.TIMEOUT : cause.code(),
        "a batch for %s could not be sent within %d ms%s"
            .formatted(
                batch.partition,
                config.deliveryTimeout().toMillis(),
                cause == null ? "" : ": " + cause.getMessage()),
        cause);
  }

  /** Sends a partition's ready batches, and returns the nanoseconds until it is due again. */
  private long advance(PartitionSender partition, long now) {
    long pause = partition.pauseNanos(now);
    if (pause > 0) {
      return pause;
    }
    if (partition.needsIdentity()) {
      long ready = partition.isEmpty() ? readyInNanos(partition, now) : 0;
      if (ready > 0) {
        return ready;
      }
      ProducerIdentity identity = ids.otherThan(partition.abandonedIdentity(), now);
      if (identity == null) {
        return RETRY_NANOS;
      }
      partition.identify(identity);
    }
    while (true) {
      ProducerBatch batch = partition.nextToSend();
      if (batch == null && !partition.mayTakeNew()) {
        return Long.MAX_VALUE; // A response queues the partition again.
      }
      long ready = batch == null ? readyInNanos(partition, now) : 0;
      if (ready > 0) {
        return ready;
      }
      ProduceStream stream = streams.streamFor(partition);
      if (stream == null) {
        return RETRY_NANOS;
      }
      if (!stream.isReady()) {
        stream.addWaiting(partition, now); // Meanwhile its next batch keeps growing.
        return Long.MAX_VALUE;
      }
      if (batch == null) {
        batch = take(partition, now);
        if (batch == null) {
          return 0;
        }
      }
      partition.sent(batch, stream.address);
      boolean first = !stream.hasInFlight();
      stream.send(partition, batch, now);
      if (first) {
        queueLingeringPartitions(); // Send the other batches for this node with it.
      }
    }
  }

  private long readyInNanos(PartitionSender partition, long now) {
    return buffer.readyInNanos(partition.lane, streams.inFlightState(partition), now);
  }

  private @Nullable ProducerBatch take(PartitionSender partition, long now) {
    ProducerBatch batch = buffer.takeReady(partition.lane, streams.inFlightState(partition), now);
    if (batch != null) {
      routes.sealed(partition.partition(), buffer.stickyBytesMax());
      var builder = partition.add(batch);
      buffer.recycle(builder);
    }
    return batch;
  }

  private void handle(ProduceStream stream, ProduceResponse response) {
    if (response.getThrottled()) {
      throttleNotices.incrementAndGet();
      stream.throttled(nanoClock.getAsLong());
      return;
    }
    ProduceStream.Request request = stream.take(response.getCorrelationId());
    if (request == null) {
      return;
    }
    streams.responded(stream);
    onResponse(stream);
    PartitionSender partition = request.partition();
    queue.add(partition);
    switch (response.getOutcomeCase()) {
      case APPENDED -> {
        failures.clear();
        streams.appended(partition, stream, response);
        partition.appended(request.batch(), response.getAppended());
      }
      case ERROR -> {
        CallFailure failure = CallFailure.of(response.getError());
        streams.rejected(partition, stream, response, failure);
        partition.failed(request.batch(), failure, nanoClock.getAsLong());
      }
      case OUTCOME_NOT_SET ->
          partition.failed(
              request.batch(),
              CallFailure.lost("the node sent a response without a result"),
              nanoClock.getAsLong());
    }
  }

  /** Ends the adaptive linger once nothing is in flight to the node. */
  private void onResponse(ProduceStream stream) {
    if (!stream.hasInFlight()) {
      queueLingeringPartitions();
    }
  }

  private void queueLingeringPartitions() {
    if (config.lingerAdapts()) {
      active.forEach(queue::add);
    }
  }

  private void end(ProduceStream stream, CallFailure failure) {
    if (!streams.ended(stream)) {
      return; // The sender has already ended it.
    }
    failures.add(failure.exception());
    long now = nanoClock.getAsLong();
    for (ProduceStream.Request request : stream.takeAll()) {
      request.batch().maybeWritten |= failure.isDenial(); // It may have preceded a revocation.
      request.partition().failed(request.batch(), failure, now);
      queue.add(request.partition());
    }
    onResponse(stream);
    PartitionSender waiting;
    while ((waiting = stream.pollWaiting()) != null) {
      if (failure.isDenial()) {
        failWaiting(waiting, failure.exception());
      }
      queue.add(waiting);
    }
  }

  private void failWaiting(PartitionSender partition, FunesException denial) {
    long now = nanoClock.getAsLong();
    partition.failWaiting(denial, now);
    ProducerBatch unsent;
    while ((unsent = buffer.takeCreatedBy(partition.lane, now)) != null) {
      settle(unsent, denial);
    }
  }

  private void cancelSilentStreams(long now) {
    long timeout = config.requestTimeout().toNanos();
    for (ProduceStream stream : streams.open()) {
      if (stream.silentNanos(now) >= timeout) {
        stream.cancel("no response in time");
        end(
            stream,
            CallFailure.lost(
                "%s did not respond within %d ms"
                    .formatted(stream.address, config.requestTimeout().toMillis())));
      }
    }
  }

  private void checkLeader(ProduceStream stream, long now) {
    TopicPartition partition = stream.dueLeaderCheck(now);
    if (partition != null) {
      leaderChecks.check(
          partition, stream.address, leader -> post(() -> leave(stream, partition, leader)));
    }
  }

  private void leave(ProduceStream stream, TopicPartition partition, ServerAddress leader) {
    stream.cancel("another node is the leader");
    end(
        stream,
        CallFailure.lost(
            "%s did not respond, and %s is now the leader".formatted(stream.address, leader)));
    routes.updateLeader(partition, leader);
  }

  /** Resumes the partitions that were waiting for a producer id. */
  private void onProducerId() {
    failures.clear();
    active.forEach(queue::add);
  }

  private void onProducerIdFailure(FunesException failure) {
    failures.add(failure);
    if (CallFailure.isDenial(failure.code())) {
      for (PartitionSender partition : active) {
        if (partition.needsIdentity()) {
          failWaiting(partition, failure);
          queue.add(partition);
        }
      }
    }
  }

  private void settle(ProducerBatch batch, @Nullable FunesException failure) {
    buffer.release(batch); // Release first, because callbacks may send.
    if (failure == null) {
      batch.succeed();
    } else {
      batch.fail(failure);
    }
    buffer.remove(batch); // Remove last, so that flush also waits for the callbacks.
  }
}
