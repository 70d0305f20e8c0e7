package dev.funes.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Reads topics as a member of a consumer group, transforms each record, and writes the results
 * exactly once. The results and the group's offsets are committed in the same transaction.
 *
 * {@snippet :
 * try (Pipeline pipeline = Pipeline.builder(config, "pricing", "pricing-1").open()) {
 *   pipeline.run(
 *       Subscription.to("orders"),
 *       order -> List.of(ProducerRecord.of("prices", order.record().key(), price(order))));
 * }
 * }
 *
 * <p>The pipeline commits once per commit interval, before it releases partitions, and when it is
 * stopped. After an abort it reads the same records again, so a record can be transformed more than
 * once, but only one result is committed. Other effects of the transform are not undone.
 *
 * <p>To scale out, run several pipelines with the same group and different transactional ids. Not
 * thread-safe, except for {@link #stop}.
 */
public final class Pipeline implements AutoCloseable {
  /** Computes the output for one input record. */
  @FunctionalInterface
  public interface Transform {
    /**
     * Returns the records to write, possibly none. An exception aborts the open transaction and is
     * thrown by {@link Pipeline#run}.
     */
    List<ProducerRecord> apply(ConsumedRecord input);
  }

  /**
   * Receives the outcome of each transaction, on the thread of {@link Pipeline#run}. An exception
   * is thrown by that method.
   */
  public interface Listener {
    /**
     * Called after a commit.
     *
     * @param nextOffsets the input offsets that were committed
     */
    default void onCommitted(Map<TopicPartition, Long> nextOffsets) {}

    /**
     * Called after an abort from which the pipeline recovers. The records transformed since the
     * last commit will be read again, by this pipeline or another member of the group.
     */
    default void onAborted(TransactionAbortedException reason) {}
  }

  private final TransactionalProducer producer;
  private final Consumer consumer;
  private final PipelineLoop loop;
  private boolean started;

  private Pipeline(Builder settings, WaitListener waits) {
    this.producer =
        TransactionalProducer.open(
            settings.config, settings.transactionalId, settings.transactionTimeout, waits);
    this.consumer =
        Consumer.open(
            settings.config,
            settings.group,
            settings.groupOptions.withDelivery(Delivery.MANUAL),
            waits);
    this.loop =
        new PipelineLoop(
            producer,
            consumer,
            settings.listener,
            settings.commitInterval,
            settings.transactionTimeout,
            settings.config.deliveryTimeout());
  }

  /**
   * Returns a builder with the default settings.
   *
   * @param group the consumer group, which all instances share
   * @param transactionalId the id of this instance; see {@link TransactionalProducer}
   */
  public static Builder builder(ClientConfig config, String group, String transactionalId) {
    return new Builder(config, group, transactionalId);
  }

  /**
   * Processes records on the calling thread until {@link #stop} is called. A commit whose outcome
   * is unknown is repeated until the outcome is known. After any exception it is safe to start a
   * new pipeline, which resumes at the committed offsets.
   *
   * @throws FunesException PRODUCER_FENCED if another instance has taken the transactional id over;
   *     UNKNOWN_OUTCOME if the pipeline was stopped or fenced before it learned the outcome of a
   *     commit; the failures of {@link Consumer#poll} and {@link TransactionalProducer#begin}
   * @throws TransactionAbortedException if the reason is permanent, or transactions have kept
   *     aborting for {@link ClientConfig#deliveryTimeout()}
   * @throws IllegalStateException if the pipeline has run before
   */
  public void run(Subscription input, Transform transform) {
    if (started) {
      throw new IllegalStateException("a pipeline can run only once; open a new one");
    }
    started = true;
    loop.run(input, transform);
  }

  /**
   * Makes {@link #run} commit the records that it has transformed, and return. Does not wait. Any
   * thread may call this method, including the transform.
   */
  public void stop() {
    loop.stop();
  }

  /** Leaves the group and closes the connections. Call it after {@link #run} has returned. */
  @Override
  public void close() {
    try {
      producer.close();
    } finally {
      consumer.close();
    }
  }

  /** Builds a {@link Pipeline}. Not thread-safe. */
  public static final class Builder {
    private final ClientConfig config;
    private final String group;
    private final String transactionalId;
    private GroupOptions groupOptions = GroupOptions.DEFAULTS;
    private Duration commitInterval = Duration.ofMillis(100);
    private Duration transactionTimeout = TransactionalProducer.TIMEOUT_DEFAULT;
    private Listener listener = new Listener() {};

    private Builder(ClientConfig config, String group, String transactionalId) {
      this.config = config;
      this.group = group;
      this.transactionalId = transactionalId;
    }

    /** Sets the group membership settings. Their delivery and commit interval are ignored. */
    public Builder groupOptions(GroupOptions options) {
      groupOptions = options;
      return this;
    }

    /**
     * Sets how long a transaction collects records, from 0 (one transaction per poll) to half the
     * transaction timeout. Readers of the output wait that long. The default is 100 milliseconds.
     */
    public Builder commitInterval(Duration interval) {
      commitInterval = interval;
      return this;
    }

    /**
     * Sets the transaction timeout, up to the node's limit. The default is 60 seconds. If an
     * instance crashes and is not restarted, its open transaction delays readers for up to this
     * long.
     */
    public Builder transactionTimeout(Duration timeout) {
      transactionTimeout = timeout;
      return this;
    }

    /** Sets the listener for commits and aborts. The default does nothing. */
    public Builder listener(Listener outcomes) {
      listener = outcomes;
      return this;
    }

    /**
     * Creates the pipeline and takes the transactional id over. It joins the group in {@link
     * Pipeline#run}.
     *
     * @throws IllegalArgumentException if a value is out of range; the message names the setting
     * @throws FunesException for the same reasons as {@link TransactionalProducer#open}
     */
    public Pipeline open() {
      return open(WaitListener.NONE);
    }

    /** Like {@link #open()}, and reports what the pipeline is waiting for. */
    public Pipeline open(WaitListener waits) {
      TransactionalProducer.checkTimeout("transactionTimeout", transactionTimeout);
      Duration max = transactionTimeout.dividedBy(2);
      if (commitInterval.isNegative() || commitInterval.compareTo(max) > 0) {
        throw new IllegalArgumentException(
            "commitInterval: must be between 0 and %d ms, which is half the transaction timeout"
                .formatted(max.toMillis()));
      }
      return new Pipeline(this, waits);
    }
  }
}
