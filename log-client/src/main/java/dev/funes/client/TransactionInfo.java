package dev.funes.client;

import dev.funes.proto.v1.TransactionSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** A transactional id and its latest transaction. Immutable. */
public final class TransactionInfo {
  private final TransactionSummary message;

  TransactionInfo(TransactionSummary message) {
    this.message = message;
  }

  /** Returns the transactional id. */
  public String transactionalId() {
    return message.getTransactionalId();
  }

  /** Returns the state of the latest transaction. */
  public TransactionState state() {
    return switch (message.getState()) {
      case TRANSACTION_STATE_EMPTY -> TransactionState.EMPTY;
      case TRANSACTION_STATE_OPEN -> TransactionState.OPEN;
      case TRANSACTION_STATE_COMMITTING -> TransactionState.COMMITTING;
      case TRANSACTION_STATE_ABORTING -> TransactionState.ABORTING;
      case TRANSACTION_STATE_COMMITTED -> TransactionState.COMMITTED;
      case TRANSACTION_STATE_ABORTED -> TransactionState.ABORTED;
      case TRANSACTION_STATE_UNSPECIFIED, UNRECOGNIZED -> TransactionState.UNKNOWN;
    };
  }

  /** Returns why the transaction was aborted, or empty if it was not. */
  public Optional<AbortReason> abortReason() {
    return switch (message.getAbortReason()) {
      case TRANSACTION_ABORT_REASON_UNSPECIFIED -> Optional.empty();
      case TRANSACTION_ABORT_REASON_PRODUCER -> Optional.of(AbortReason.PRODUCER);
      case TRANSACTION_ABORT_REASON_TIMEOUT -> Optional.of(AbortReason.TIMEOUT);
      case TRANSACTION_ABORT_REASON_OPERATOR -> Optional.of(AbortReason.OPERATOR);
      case TRANSACTION_ABORT_REASON_FENCED -> Optional.of(AbortReason.FENCED);
      case UNRECOGNIZED -> Optional.of(AbortReason.UNKNOWN);
    };
  }

  /** Returns the current producer id. */
  public long producerId() {
    return message.getProducer().getProducerId();
  }

  /** Returns the current producer epoch. */
  public int producerEpoch() {
    return message.getProducer().getEpoch();
  }

  /** Returns the number of the latest transaction, counted from 1, or 0 before the first. */
  public long number() {
    return message.getNumber();
  }

  /** Returns how long a transaction of this id may stay open. */
  public Duration timeout() {
    return Duration.ofMillis(message.getTimeoutMillis());
  }

  /** Returns when the latest transaction began, or empty if the state is EMPTY. */
  public Optional<Instant> startTime() {
    long millis = message.getStartTimeMillis();
    return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  /**
   * Returns how long ago the transaction began, by the coordinator's clock. Empty unless the state
   * is OPEN, COMMITTING or ABORTING.
   */
  public Optional<Duration> openFor() {
    return switch (state()) {
      case OPEN, COMMITTING, ABORTING -> Optional.of(Duration.ofMillis(message.getOpenMillis()));
      case EMPTY, COMMITTED, ABORTED, UNKNOWN -> Optional.empty();
    };
  }

  /** Returns the id of the node that coordinates the transactional id. */
  public int coordinatorId() {
    return message.getCoordinatorId();
  }

  @Override
  public String toString() {
    return "TransactionInfo[%s, number %d, %s]".formatted(transactionalId(), number(), state());
  }
}
