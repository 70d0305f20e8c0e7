package dev.funes.replication.command;

import dev.funes.transaction.ProducerPair;
import dev.funes.transaction.Transaction.Result;
import dev.funes.transaction.TransactionRecord;
import org.jspecify.annotations.Nullable;

/** The result of a {@link TransactionCommand}. */
public sealed interface TransactionOutcome extends Outcome.Applied {
  /** The command took effect, now or when it was first sent. The record is the one after it. */
  record Accepted(TransactionRecord record) implements TransactionOutcome {}

  /** The request was not granted. */
  enum Rejection implements TransactionOutcome {
    /** The id does not exist, or has another producer id. */
    UNKNOWN_ID,
    /** Another instance has taken the id over, or the epoch is outdated. */
    FENCED,
    TIMED_OUT,
    ABORTED_BY_OPERATOR,
    /** The producer itself has ended the epoch. */
    EPOCH_ENDED,
    NOT_OPEN,
    /** The transaction has already ended with the opposite decision. */
    OTHER_DECISION,
    /** The open transaction is not the one that the command names. */
    OTHER_NUMBER,
    /** The previous transaction is not complete. */
    ENDING,
    TOO_MANY_PARTITIONS,
    TOO_MANY_GROUPS,
    TOO_MANY_IDS;

    /** Returns why a caller is not the id's current producer; null if it is. */
    public static @Nullable Rejection ofCaller(TransactionRecord record, ProducerPair caller) {
      if (record.producer().equals(caller)) {
        return null;
      }
      Result raisedBy = record.raisedSince(caller);
      if (raisedBy == null) {
        return record.producer().producerId() == caller.producerId() ? FENCED : UNKNOWN_ID;
      }
      return switch (raisedBy) {
        case TIMED_OUT -> TIMED_OUT;
        case ABORTED_BY_OPERATOR -> ABORTED_BY_OPERATOR;
        case UNDECIDED, COMMITTED, ABORTED, FENCED -> EPOCH_ENDED;
      };
    }
  }
}
