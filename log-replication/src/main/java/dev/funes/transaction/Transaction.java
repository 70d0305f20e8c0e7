package dev.funes.transaction;

import org.jspecify.annotations.Nullable;

/**
 * The latest transaction of a transactional id.
 *
 * @param number 0 before the first transaction
 * @param partitions the number of participating partitions; 0 once the transaction is complete
 * @param groups the number of participating consumer groups; 0 once the transaction is complete
 * @param end what the participants must be told; null unless the status is ENDING
 */
public record Transaction(
    long number,
    Status status,
    Result result,
    long startMillis,
    int partitions,
    int groups,
    @Nullable TransactionEnd end) {

  /** Stored by ordinal. */
  public enum Status {
    /** No transaction has begun since the id was initialized. */
    EMPTY,
    OPEN,
    /** The result is final, but some participants may not know it. */
    ENDING,
    COMPLETE
  }

  /** Stored by ordinal. */
  public enum Result {
    UNDECIDED,
    COMMITTED,
    /** By its producer. */
    ABORTED,
    TIMED_OUT,
    ABORTED_BY_OPERATOR,
    /** Aborted because the id was initialized again. */
    FENCED
  }

  static Transaction empty(long number) {
    return new Transaction(number, Status.EMPTY, Result.UNDECIDED, 0, 0, 0, null);
  }

  public boolean isOpen() {
    return status == Status.OPEN;
  }

  /** True while the coordinator has work to do for the transaction. */
  public boolean isActive() {
    return status == Status.OPEN || status == Status.ENDING;
  }

  public boolean isAborted() {
    return result != Result.UNDECIDED && result != Result.COMMITTED;
  }

  Transaction next(long nowMillis) {
    return new Transaction(number + 1, Status.OPEN, Result.UNDECIDED, nowMillis, 0, 0, null);
  }

  Transaction adding(int morePartitions, int moreGroups) {
    return new Transaction(
        number, status, result, startMillis, partitions + morePartitions, groups + moreGroups, end);
  }

  Transaction decided(Result decision, long producerId, short markerEpoch) {
    TransactionEnd owed =
        new TransactionEnd(producerId, markerEpoch, number, decision == Result.COMMITTED);
    return new Transaction(number, Status.ENDING, decision, startMillis, partitions, groups, owed);
  }

  /** The transaction after every participant has been told its result. */
  public Transaction completed() {
    return new Transaction(number, Status.COMPLETE, result, startMillis, 0, 0, null);
  }
}
