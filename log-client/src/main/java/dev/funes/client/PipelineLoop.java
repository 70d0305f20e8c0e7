package dev.funes.client;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The poll, transform and commit loop of a {@link Pipeline}. A transaction never outlives the
 * ownership of a partition that it has read: a revocation commits it, and a loss aborts it.
 *
 * <p>Only the thread of {@link #run} uses it, except for {@link #stop}.
 */
final class PipelineLoop implements RebalanceListener {
  private static final Logger LOG = LoggerFactory.getLogger(Pipeline.class);
  private static final Duration IDLE_POLL = Duration.ofSeconds(1);
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final long PAUSE_MILLIS_MAX = 1_000;
  private static final int ABORTS_TOLERATED = 3;

  private final TransactionalProducer producer;
  private final Consumer consumer;
  private final Pipeline.Listener listener;
  private final long intervalNanos;
  private final long openNanosMax;
  private final long retryTimeoutNanos;
  private final CountDownLatch stopped = new CountDownLatch(1);

  // The offset of the open transaction's first record in each partition. Unlike the committed
  // offset, it also exists before the group's first commit.
  private final Map<TopicPartition, Long> rewindTo = new HashMap<>();
  private @Nullable Transaction transaction;
  private long begunNanos;
  private int aborts; // since the last commit
  private long firstAbortNanos;

  PipelineLoop(
      TransactionalProducer producer,
      Consumer consumer,
      Pipeline.Listener listener,
      Duration commitInterval,
      Duration transactionTimeout,
      Duration retryTimeout) {
    this.producer = producer;
    this.consumer = consumer;
    this.listener = listener;
    this.intervalNanos = commitInterval.toNanos();
    this.openNanosMax = transactionTimeout.toNanos() / 2;
    this.retryTimeoutNanos = retryTimeout.toNanos();
  }

  void run(Subscription input, Pipeline.Transform transform) {
    consumer.subscribe(input, this);
    try {
      while (!isStopped()) {
        boolean idle = transaction == null;
        List<ConsumedRecord> records =
            consumer.poll(idle ? IDLE_POLL : Duration.ofNanos(intervalNanos - openNanos()));
        process(records, transform);
        // Positions also advance without records, such as past an aborted transaction.
        if (transaction == null ? idle && records.isEmpty() : openNanos() >= intervalNanos) {
          commit(Map.of());
        }
      }
      if (transaction != null) {
        commit(Map.of());
      }
    } finally {
      abort();
    }
  }

  void stop() {
    stopped.countDown();
    consumer.wakeup();
  }

  private boolean isStopped() {
    return stopped.getCount() == 0;
  }

  /** The records of one poll are from one partition. */
  private void process(List<ConsumedRecord> records, Pipeline.Transform transform) {
    if (records.isEmpty()) {
      return;
    }
    TopicPartition partition = records.get(0).topicPartition();
    for (ConsumedRecord record : records) {
      if (isStopped()) {
        consumer.seek(partition, record.offset());
        return;
      }
      if (transaction != null && openNanos() >= openNanosMax && !commitBefore(record)) {
        return;
      }
      rewindTo.putIfAbsent(partition, record.offset());
      Transaction open = begin();
      for (ProducerRecord output : transform.apply(record)) {
        open.send(output, (position, failure) -> {}); // commit() reports a failure.
      }
    }
  }

  /** Commits within a poll, so that a slow transform does not make the transaction time out. */
  private boolean commitBefore(ConsumedRecord next) {
    rewindTo.putIfAbsent(next.topicPartition(), next.offset());
    return commit(Map.of(next.topicPartition(), next.offset()));
  }

  private Transaction begin() {
    if (transaction == null) {
      transaction = producer.begin();
      begunNanos = System.nanoTime();
    }
    return transaction;
  }

  private long openNanos() {
    return System.nanoTime() - begunNanos;
  }

  /**
   * Commits the consumer's positions. Returns false if the transaction was aborted instead, and the
   * consumer rewound.
   *
   * @param unfinished the next offset of a partition whose polled records are not all processed
   */
  private boolean commit(Map<TopicPartition, Long> unfinished) {
    Map<TopicPartition, Long> offsets = new HashMap<>(consumer.offsets().uncommitted());
    offsets.putAll(unfinished);
    if (offsets.isEmpty() && transaction == null) {
      return true;
    }
    Transaction ending = begin();
    ending.addOffsets(consumer, offsets);
    transaction = null;
    try {
      commitUntilKnown(ending);
    } catch (TransactionAbortedException e) {
      recover(e);
      return false;
    }
    offsets.forEach(consumer.offsets()::markCommitted);
    rewindTo.clear();
    aborts = 0;
    listener.onCommitted(Map.copyOf(offsets));
    return true;
  }

  private void commitUntilKnown(Transaction ending) {
    for (int failures = 1; ; failures++) {
      try {
        ending.commit();
        return;
      } catch (FunesException e) {
        boolean temporary =
            e.getCause() instanceof FunesException cause && CallFailure.isTransient(cause.code());
        if (!ending.isResolvable() || !temporary || !pause(failures)) {
          throw e;
        }
        LOG.warn("repeating a commit of {}: {}", producer.transactionalId(), e.getMessage());
      }
    }
  }

  private void recover(TransactionAbortedException reason) {
    long now = System.nanoTime();
    if (aborts++ == 0) {
      firstAbortNanos = now;
    }
    if (!reason.isRetriable()
        || (aborts > ABORTS_TOLERATED && now - firstAbortNanos > retryTimeoutNanos)) {
      throw reason;
    }
    rewind(reason);
    var unused = pause(aborts);
  }

  private void rewind(TransactionAbortedException reason) {
    LOG.info("{} will read its input again: {}", producer.transactionalId(), reason.getMessage());
    Set<TopicPartition> assigned = consumer.assignment();
    rewindTo.keySet().retainAll(assigned);
    rewindTo.forEach(consumer::seek);
    rewindTo.clear();
    listener.onAborted(reason);
  }

  /** Returns false if the pipeline is stopped or the thread is interrupted. */
  private boolean pause(int failures) {
    try {
      long millis = Backoff.millis(failures, PAUSE_MILLIS_MIN, PAUSE_MILLIS_MAX);
      return !stopped.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void abort() {
    Transaction ending = transaction;
    transaction = null;
    if (ending != null) {
      ending.close();
    }
  }

  @Override
  public void onRevoked(Consumer unused, Collection<TopicPartition> partitions) {
    if (transaction != null) {
      commit(Map.of());
    }
  }

  @Override
  public void onLost(Consumer unused, Collection<TopicPartition> partitions) {
    if (transaction != null) {
      abort();
      rewind(
          new TransactionAbortedException(
              new FunesException(
                  ErrorCode.NOT_OWNER, "the consumer group took away " + partitions)));
    }
  }
}
