package dev.funes.transaction;

import dev.funes.transaction.Transaction.Result;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's state for a transactional id, apart from the participants.
 *
 * @param previous null once the producer has used its current epoch, or another instance has taken
 *     the id over
 * @param updatedMillis when the record last changed
 */
public record TransactionRecord(
    ProducerPair producer,
    @Nullable Previous previous,
    int timeoutMillis,
    long updatedMillis,
    Transaction latest) {

  /**
   * The pair that the producer had before its epoch was raised, and may still be using.
   *
   * @param raisedBy FENCED if the producer itself initialized the id again
   */
  public record Previous(ProducerPair producer, Result raisedBy) {}

  /**
   * The record of a new id.
   *
   * @param expired the caller's pair from before the id expired, with which it may repeat its
   *     request
   */
  public static TransactionRecord first(
      ProducerPair producer, @Nullable ProducerPair expired, int timeoutMillis, long nowMillis) {
    Previous previous = expired == null ? null : new Previous(expired, Result.FENCED);
    return new TransactionRecord(
        producer, previous, timeoutMillis, nowMillis, Transaction.empty(0));
  }

  /** Returns why the epoch was raised if the caller has the previous pair, and otherwise null. */
  public @Nullable Result raisedSince(ProducerPair caller) {
    return previous != null && previous.producer.equals(caller) ? previous.raisedBy : null;
  }

  public boolean isOverdue(long nowMillis) {
    return latest.isOpen() && nowMillis - latest.startMillis() > timeoutMillis;
  }

  /** Adds participants, and begins a transaction if none is open. */
  public TransactionRecord adding(int partitions, int groups, long nowMillis) {
    Transaction open = latest.isOpen() ? latest : latest.next(nowMillis);
    return new TransactionRecord(
        producer, null, timeoutMillis, nowMillis, open.adding(partitions, groups));
  }

  /** Decides the open transaction and keeps the epoch. */
  public TransactionRecord decided(Result result, long nowMillis) {
    return with(latest.decided(result, producer.producerId(), producer.epoch()), nowMillis);
  }

  /**
   * Raises the epoch, and decides the transaction if one is open.
   *
   * @param serials allocates the serial number of a new producer id
   */
  public TransactionRecord raised(Result result, LongSupplier serials, long nowMillis) {
    Transaction decided =
        latest.isOpen()
            ? latest.decided(result, producer.producerId(), (short) (producer.epoch() + 1))
            : latest;
    return new TransactionRecord(
        producer.next(serials), new Previous(producer, result), timeoutMillis, nowMillis, decided);
  }

  /**
   * The record of a producer that starts afresh with the current pair.
   *
   * @param takesOver true if the previous pair belongs to another instance
   */
  public TransactionRecord initialized(boolean takesOver, int newTimeoutMillis, long nowMillis) {
    return new TransactionRecord(
        producer,
        takesOver ? null : previous,
        newTimeoutMillis,
        nowMillis,
        latest.isActive() ? latest : Transaction.empty(latest.number()));
  }

  public TransactionRecord extended(int newTimeoutMillis, long nowMillis) {
    return new TransactionRecord(
        producer, previous, Math.max(timeoutMillis, newTimeoutMillis), nowMillis, latest);
  }

  public TransactionRecord completed(long nowMillis) {
    return with(latest.completed(), nowMillis);
  }

  private TransactionRecord with(Transaction changed, long nowMillis) {
    return new TransactionRecord(producer, previous, timeoutMillis, nowMillis, changed);
  }
}
