package dev.funes.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Records, consumer offsets and acknowledgements that are committed together or not at all. Obtain
 * one from {@link TransactionalProducer#begin}, and use it in a try-with-resources statement:
 * {@link #close} aborts it unless it was committed.
 *
 * <p>Any thread may call {@code send} and {@code flush}. The other methods are for one thread at a
 * time, and must not be called from a send callback.
 */
public final class Transaction implements AutoCloseable {
  private enum State {
    OPEN,
    UNKNOWN,
    COMMITTED,
    ABORTED
  }

  private final TransactionSession session;
  private final BatchSender sender;
  private final TransactionRecords records;
  private final Map<Consumer, ConsumerOffsets> offsets = new LinkedHashMap<>();
  private final TransactionAcks acks = new TransactionAcks();
  private volatile State state = State.OPEN;
  // What commit() throws in the states UNKNOWN and ABORTED.
  private @Nullable FunesException outcome;
  private boolean staged;
  private boolean resolvable;

  Transaction(TransactionSession session, Producer producer) {
    this.session = session;
    this.sender = producer.sender();
    this.records = new TransactionRecords(producer, session.next());
  }

  /**
   * Sends a record like {@link Producer#send(ProducerRecord)}. The future completes when the record
   * is stored, which is before it is committed. There is no need to check it: if any record fails,
   * the unacknowledged ones fail too, and {@link #commit} throws.
   *
   * @throws IllegalStateException if the transaction has ended
   */
  public CompletableFuture<RecordPosition> send(ProducerRecord record) {
    SentRecord sent = new SentRecord();
    records.send(record, sent);
    return sent;
  }

  /** Like {@link #send(ProducerRecord)}, but reports the result to a callback. */
  public void send(ProducerRecord record, SendCallback callback) {
    records.send(record, callback);
  }

  /**
   * Adds the current positions of a consumer, to be committed for its group with this transaction.
   * Call it on the consumer's thread, and end the transaction before the next poll, which can
   * reassign partitions. After an abort, call {@link Consumer#seekToCommitted}. {@link Pipeline}
   * does all of this.
   *
   * @throws IllegalStateException if the transaction has ended, or the consumer has no group or is
   *     subscribed without {@link Delivery#MANUAL}
   */
  public void addOffsets(Consumer consumer) {
    add(consumer, consumer.offsetsForTransaction(null));
  }

  /**
   * Like {@link #addOffsets(Consumer)}, with explicit offsets.
   *
   * @param nextOffsets the offset of the next record to read in each partition
   */
  public void addOffsets(Consumer consumer, Map<TopicPartition, Long> nextOffsets) {
    add(consumer, consumer.offsetsForTransaction(nextOffsets));
  }

  /**
   * Acknowledges a record of a queue if this transaction commits. Otherwise the queue delivers it
   * again, which counts toward its delivery limit. The commit fails with NOT_OWNER if the record
   * has been leased again, so at most one transaction processes it. The record no longer counts
   * against its consumer's prefetch. Keep that consumer open until the commit.
   *
   * @throws IllegalStateException if the transaction has ended, or the record is already settled
   */
  public void ack(QueueRecord record) {
    requireOpen();
    acks.add(record);
  }

  // Offsets are sent once, in commit(), so a delayed request cannot overwrite a later one.
  private void add(Consumer consumer, ConsumerOffsets added) {
    requireOpen();
    if (!added.offsets().isEmpty()) {
      offsets.merge(consumer, added, ConsumerOffsets::plus);
    }
  }

  /**
   * Sends the buffered records, and waits until each is acknowledged or one has failed. {@link
   * #commit} does this itself, and reports the failure.
   *
   * @throws IllegalStateException if the transaction has ended
   */
  public void flush() {
    requireOpen();
    records.flush();
  }

  /**
   * Waits until every record is acknowledged, and commits the records and offsets. The commit is
   * durable when this method returns. Each step is retried for up to {@link
   * ClientConfig#deliveryTimeout()}. An empty transaction commits without contacting the cluster.
   *
   * @throws TransactionAbortedException if nothing was committed, and nothing will be
   * @throws FunesException UNKNOWN_OUTCOME if the transaction may or may not be committed. To find
   *     out, call this method again before you begin another transaction. It throws no other code
   */
  public void commit() {
    requireCallerThread();
    if (state == State.OPEN) {
      prepare();
    }
    if (state == State.OPEN && isEmpty()) {
      state = State.COMMITTED;
    }
    if (state == State.OPEN || isResolvable()) {
      sendCommit();
    }
    if (outcome != null) {
      throw outcome;
    }
  }

  /** Writes everything that the commit depends on, or aborts. */
  private void prepare() {
    records.seal();
    boolean inputDeleted = false;
    try {
      for (ConsumerOffsets each : offsets.values()) {
        if (records.failure() == null) {
          staged = true;
          session.stage(each);
        }
      }
      if (!acks.isEmpty() && records.failure() == null) {
        staged = true;
        acks.stage(session);
        acks.end(true);
      }
    } catch (FunesException e) {
      // The group then takes the partitions away, and the next transaction omits them.
      inputDeleted = e.code() == ErrorCode.UNKNOWN_TOPIC && records.failure() == null;
      records.fail(e);
    }
    records.awaitAcknowledged();
    FunesException failure = records.failure();
    if (failure != null) {
      abort(failure);
      if (inputDeleted) {
        outcome = new TransactionAbortedException(failure, true);
      }
    }
  }

  private void sendCommit() {
    state = State.UNKNOWN;
    try {
      FunesException rejection = session.commit();
      state = rejection == null ? State.COMMITTED : State.ABORTED;
      outcome = rejection == null ? null : new TransactionAbortedException(rejection);
    } catch (FunesException unknown) {
      outcome = unknown;
    }
    resolvable = session.isCommitPending();
  }

  /**
   * Aborts the transaction, and fails its unacknowledged records. Has no effect if it is already
   * aborted. If the coordinator cannot be reached within {@link ClientConfig#requestTimeout()},
   * this method still returns. The transaction is never committed, but readers wait for it until
   * the next {@link TransactionalProducer#begin} or its timeout.
   *
   * @throws IllegalStateException if the transaction is committed, or may be
   */
  public void abort() {
    if (state == State.COMMITTED || state == State.UNKNOWN) {
      throw new IllegalStateException("cannot abort a transaction that is or may be committed");
    }
    close();
  }

  private void abort(FunesException reason) {
    state = State.ABORTED;
    records.discard(reason);
    outcome = new TransactionAbortedException(isEmpty() ? reason : session.abort(reason));
    acks.end(false);
  }

  /** Aborts the transaction if it is still open. Has no effect after {@link #commit}. */
  @Override
  public void close() {
    if (state == State.OPEN) {
      requireCallerThread();
      abort(TransactionRecords.discarded());
    }
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  /** Returns true if the outcome is unknown, and repeating the commit can still reveal it. */
  boolean isResolvable() {
    return resolvable;
  }

  /**
   * Repeats a commit whose outcome is unknown. The next transaction must not begin before that.
   *
   * @throws FunesException UNKNOWN_OUTCOME if it should be repeated again
   */
  void resolve() {
    if (isResolvable()) {
      sendCommit();
    }
    if (isResolvable() && outcome != null) {
      throw outcome;
    }
  }

  /** Returns true if the coordinator cannot know of this transaction. */
  private boolean isEmpty() {
    return records.isEmpty() && !staged;
  }

  private void requireOpen() {
    if (state != State.OPEN) {
      throw new IllegalStateException("the transaction has ended; begin a new one");
    }
  }

  private void requireCallerThread() {
    if (sender.isOwnThread()) {
      throw new IllegalStateException(
          "a transaction cannot be ended on the producer's own thread, such as from a callback");
    }
  }
}
