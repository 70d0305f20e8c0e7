package dev.funes.client;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Writes records to any partitions, and offsets of consumer groups, in transactions. Consumers see
 * the records of a transaction only after it is committed.
 *
 * {@snippet :
 * try (TransactionalProducer producer = TransactionalProducer.open(config, "billing-1");
 *     Transaction transaction = producer.begin()) {
 *   transaction.send(ProducerRecord.of("debits", account, debit));
 *   transaction.send(ProducerRecord.of("credits", account, credit));
 *   transaction.commit();
 * }
 * }
 *
 * <p>A transactional id has one producer at a time. Opening a producer aborts the id's open
 * transaction and fences the previous producer, which can then commit nothing. Give each instance
 * of an application its own id, and keep the id across restarts.
 *
 * <p>A producer runs one transaction at a time. It is not thread-safe, except for {@link
 * Transaction#send}, {@link Transaction#flush} and {@link #trouble}. For consume-transform-produce,
 * see {@link Pipeline}.
 */
public final class TransactionalProducer implements AutoCloseable {
  /** The default transaction timeout: 60 seconds. */
  public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(60);

  /**
   * The longest transaction timeout that a node accepts by default: 15 minutes. A node's {@code
   * transaction-timeout-millis-max}, one hour by default, is the actual limit.
   */
  public static final Duration TIMEOUT_MAX = Duration.ofMinutes(15);

  private final String transactionalId;
  private final Producer producer;
  private final TransactionSession session;
  private @Nullable Transaction latest;
  private boolean closed;

  private TransactionalProducer(
      String transactionalId, Producer producer, TransactionSession session) {
    this.transactionalId = transactionalId;
    this.producer = producer;
    this.session = session;
  }

  /** Calls {@link #open(ClientConfig, String, Duration)} with {@link #TIMEOUT_DEFAULT}. */
  public static TransactionalProducer open(ClientConfig config, String transactionalId) {
    return open(config, transactionalId, TIMEOUT_DEFAULT);
  }

  /**
   * Creates a producer and takes the transactional id over. Blocks until the id's previous
   * transaction is complete, for up to {@link ClientConfig#requestTimeout()}.
   *
   * @param transactionalId 1 to 1,024 bytes of UTF-8, without control characters
   * @param timeout how long a transaction may stay open after its first write before the cluster
   *     aborts it, from 1 millisecond to the node's {@code transaction-timeout-millis-max}
   * @throws IllegalArgumentException if the timeout is out of range
   * @throws FunesException INVALID_ARGUMENT if the id is invalid; PERMISSION_DENIED without WRITE
   *     on the id
   */
  public static TransactionalProducer open(
      ClientConfig config, String transactionalId, Duration timeout) {
    return open(config, transactionalId, timeout, WaitListener.NONE);
  }

  /**
   * Like {@link #open(ClientConfig, String, Duration)}, and reports what the producer is waiting
   * for.
   */
  public static TransactionalProducer open(
      ClientConfig config, String transactionalId, Duration timeout, WaitListener waits) {
    checkTimeout("timeout", timeout);
    Producer producer = Producer.open(config, waits);
    try {
      TransactionCalls calls = new TransactionCalls(producer.calls(), transactionalId, timeout);
      TransactionSession session = new TransactionSession(calls, config.deliveryTimeout());
      producer.sender().buffer().limitBatches(session.batchBytesMax());
      return new TransactionalProducer(transactionalId, producer, session);
    } catch (RuntimeException e) {
      producer.close(Duration.ZERO);
      throw e;
    }
  }

  static void checkTimeout(String name, Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(name + ": must be between 1 ms and 1 day");
    }
  }

  /** Returns the transactional id. */
  public String transactionalId() {
    return transactionalId;
  }

  /**
   * Begins a transaction. This method contacts the cluster only if the previous transaction did not
   * end cleanly. It then completes that one first, retrying for up to {@link
   * ClientConfig#deliveryTimeout()}, and can be called again if it fails.
   *
   * @throws FunesException PRODUCER_FENCED if another producer is known to have taken the id over;
   *     UNKNOWN_OUTCOME if the outcome of the previous commit is still unknown; CLOSED
   * @throws IllegalStateException if the previous transaction is still open
   */
  public Transaction begin() {
    if (closed) {
      throw new FunesException(ErrorCode.CLOSED, "the producer is closed");
    }
    if (producer.sender().isOwnThread()) {
      throw new IllegalStateException(
          "begin() cannot be called on the producer's own thread, such as from a callback");
    }
    if (latest != null) {
      if (latest.isOpen()) {
        throw new IllegalStateException("a transaction is already open; commit or abort it first");
      }
      latest.resolve();
    }
    latest = new Transaction(session, producer);
    return latest;
  }

  /** Returns the reason why records are still unacknowledged; see {@link Producer#trouble}. */
  public Optional<FunesException> trouble() {
    return producer.trouble();
  }

  /** Aborts the open transaction, if there is one, and closes the producer. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    if (latest != null) {
      latest.close();
    }
    producer.close(Duration.ZERO);
    closed = true;
  }
}
