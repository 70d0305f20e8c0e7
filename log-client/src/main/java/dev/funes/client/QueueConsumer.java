package dev.funes.client;

import dev.funes.proto.v1.OpenConsumer;
import io.grpc.Channel;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Takes records from a work queue, in competition with its other consumers. Thread-safe, so several
 * workers can share one consumer.
 *
 * {@snippet :
 * try (QueueConsumer jobs = QueueConsumer.open(config, "jobs")) {
 *   while (running) {
 *     for (QueueRecord job : jobs.poll(Duration.ofSeconds(1))) {
 *       process(job.value());
 *       job.ack();
 *     }
 *   }
 * }
 * }
 *
 * <p>Each record is leased. If it is not settled before its lease ends, the queue delivers it
 * again. The consumer holds up to {@link QueueOptions#prefetch} records, and gets more as they are
 * settled. When its node fails, it continues on another with its leases.
 */
public final class QueueConsumer implements AutoCloseable {
  private static final long MAINTAIN_MILLIS_MIN = 10;
  private static final long MAINTAIN_MILLIS_MAX = 250;
  private static final Duration POLL_MAX = Duration.ofNanos(Long.MAX_VALUE);

  private final String id = "consumer-" + UUID.randomUUID();
  private final QueueLoop loop = new QueueLoop();
  private final AtomicBoolean grantScheduled = new AtomicBoolean();
  private final ClientConfig config;
  private final String queue;
  private final NodeConnections connections;
  private final UnaryCalls calls;
  private final SettlementBatcher settler;
  private final HeldLeases leases;
  private final QueueStream stream;

  private QueueConsumer(
      ClientConfig config, String queue, QueueOptions options, WaitListener waits) {
    Duration lease = options.lease();
    OpenConsumer.Builder open =
        OpenConsumer.newBuilder()
            .setQueue(queue)
            .setHolder(id)
            .setLeaseMillis(lease == null ? 0 : lease.toMillis())
            .setExclusive(options.exclusive())
            .setPriority(options.priority())
            .setPrefetch(options.prefetch())
            .setSelector(options.selector());
    this.config = config;
    this.queue = queue;
    this.connections = new NodeConnections(config, System::nanoTime, waits);
    this.calls = new UnaryCalls(connections, config.requestTimeout());
    this.settler = new SettlementBatcher(connections, loop, queue, config);
    this.leases = new HeldLeases(options, System::nanoTime, settler::submit, this::grantSoon);
    this.stream = new QueueStream(connections, loop, leases, config, open);
  }

  /** Opens a consumer with {@link QueueOptions#DEFAULTS}. */
  public static QueueConsumer open(ClientConfig config, String queue) {
    return open(config, queue, QueueOptions.DEFAULTS);
  }

  /**
   * Opens a consumer, and waits for up to {@link ClientConfig#requestTimeout()} until it is
   * subscribed.
   *
   * @throws FunesException UNKNOWN_QUEUE; QUEUE_IN_USE if exclusive use conflicts with another
   *     consumer
   */
  public static QueueConsumer open(ClientConfig config, String queue, QueueOptions options) {
    return open(config, queue, options, WaitListener.NONE);
  }

  /** Like {@link #open(ClientConfig, String, QueueOptions)}, and reports what it is waiting for. */
  public static QueueConsumer open(
      ClientConfig config, String queue, QueueOptions options, WaitListener waits) {
    QueueConsumer consumer = new QueueConsumer(config, queue, options, waits);
    try {
      consumer.start(waits);
      return consumer;
    } catch (RuntimeException e) {
      consumer.stop();
      throw e;
    }
  }

  private void start(WaitListener waits) {
    long deadline = deadlineAfter(config.requestTimeout());
    // The stream must be able to move to nodes that the configuration does not list.
    calls.discoverNodesNow();
    var unused = WaitReporter.poll(connections, waits, stream::awaited);
    loop.execute(stream::connect);
    if (!await(stream.opened(), deadline)) {
      throw new FunesException(
          ErrorCode.TIMEOUT,
          Thread.currentThread().isInterrupted()
              ? "interrupted while subscribing"
              : "timed out after %d ms while waiting for %s"
                  .formatted(
                      config.requestTimeout().toMillis(),
                      Objects.requireNonNullElse(stream.awaited(), "a response")));
    }
    loop.execute(this::maintain);
  }

  private void maintain() {
    loop.schedule(
        this::maintain,
        Math.max(MAINTAIN_MILLIS_MIN, Math.min(leases.leaseMillis() / 10, MAINTAIN_MILLIS_MAX)));
    leases.maintain();
    Channel channel = stream.channel();
    if (channel != null) {
      calls.discoverNodes(channel);
    }
  }

  private void grantSoon() {
    if (!grantScheduled.getAndSet(true)) {
      loop.execute(() -> {
        grantScheduled.set(false);
        stream.grantCredit();
      });
    }
  }

  /** Returns the id under which {@link QueueDescription#consumers} lists this consumer. */
  public String id() {
    return id;
  }

  /** Describes the queue as {@link QueueAdmin#describe} does, over this consumer's connections. */
  public QueueDescription describe() {
    return new QueueAdmin(calls).describe(queue);
  }

  /**
   * Returns the records that have arrived, waiting for the first one if necessary. The list is
   * empty after the timeout or a {@link #wakeup}. Their leases all run at once, so prefer {@link
   * #receive} for slow work.
   *
   * @throws FunesException CLOSED; UNKNOWN_QUEUE if the queue was deleted; PERMISSION_DENIED;
   *     TIMEOUT if the thread is interrupted; the last transient error if no node has served the
   *     consumer for {@link ClientConfig#deliveryTimeout()}, in which case it keeps trying and can
   *     be polled again
   */
  public List<QueueRecord> poll(Duration timeout) {
    return poll(QueueOptions.PREFETCH_MAX, timeout);
  }

  /**
   * Like {@link #poll(Duration)}, with a limit on the number of records.
   *
   * @throws IllegalArgumentException if the limit is less than 1
   */
  public List<QueueRecord> poll(int recordsMax, Duration timeout) {
    if (recordsMax < 1) {
      throw new IllegalArgumentException("recordsMax: " + recordsMax + " is less than 1");
    }
    loop.requireOtherThread("poll");
    try {
      return leases.poll(
          recordsMax, timeout.compareTo(POLL_MAX) > 0 ? Long.MAX_VALUE : timeout.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunesException(ErrorCode.TIMEOUT, "interrupted while waiting for records", e);
    }
  }

  /** Like {@link #poll(Duration)}, for one record. */
  public Optional<QueueRecord> receive(Duration timeout) {
    return poll(1, timeout).stream().findFirst();
  }

  /** Makes one {@link #poll} or {@link #receive} call return: a current one, or else the next. */
  public void wakeup() {
    leases.wakeup();
  }

  /**
   * Waits until every settlement so far has an outcome. A settlement is repeated for up to {@link
   * ClientConfig#deliveryTimeout()}.
   *
   * @return true if all outcomes since the previous flush were {@link SettleOutcome#CONFIRMED}
   * @throws FunesException TIMEOUT if the thread is interrupted
   */
  public boolean flush() {
    loop.requireOtherThread("flush");
    if (!await(leases.whenSettled(), System.nanoTime() + Long.MAX_VALUE)) {
      throw new FunesException(ErrorCode.TIMEOUT, "interrupted while waiting for settlements");
    }
    return leases.takeAllConfirmed();
  }

  /** Closes the consumer as {@link #close(Duration)} does, within the request timeout. */
  @Override
  public void close() {
    close(config.requestTimeout());
  }

  /**
   * Gives back the records that were not polled, waits for the pending settlements, and leaves the
   * queue. Polled records that are not settled are delivered again. If the time does not suffice,
   * the cluster releases the leases after 10 seconds.
   */
  public void close(Duration timeout) {
    loop.requireOtherThread("close");
    if (!leases.close()) {
      return;
    }
    long deadline = deadlineAfter(timeout);
    boolean interrupted = Thread.interrupted();
    try {
      loop.execute(stream::revokeCredit);
      await(stream.withoutCredit(), deadline);
      leases.releaseUnpolled();
      // Leaving ends the leases, which would defeat the settlements that are still in flight.
      if (await(leases.whenSettled(), deadline)) {
        loop.execute(stream::leave);
        await(stream.ended(), deadline);
      }
    } finally {
      stop();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void stop() {
    loop.stop(() -> {
      stream.stop();
      settler.close();
      connections.close();
    });
  }

  private static long deadlineAfter(Duration timeout) {
    return System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
  }

  /** Returns false at the deadline, or if the thread is interrupted. */
  private static boolean await(CompletableFuture<?> future, long deadlineNanos) {
    try {
      future.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof FunesException known
          ? known.rethrowable()
          : new FunesException(ErrorCode.INTERNAL, String.valueOf(e.getCause()), e);
    }
  }
}
