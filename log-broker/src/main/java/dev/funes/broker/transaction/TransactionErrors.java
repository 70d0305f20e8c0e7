package dev.funes.broker.transaction;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.routing.OutcomeMapping;
import dev.funes.cluster.Placement;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TransactionOutcome.Accepted;
import dev.funes.replication.command.TransactionOutcome.Rejection;
import dev.funes.transaction.Participant;
import dev.funes.transaction.TransactionLimits;
import dev.funes.transaction.TransactionRecord;

/** Maps the outcomes of transaction commands to errors. */
final class TransactionErrors {
  static final long RETRY_MILLIS = 20;

  private TransactionErrors() {}

  /** Returns the record after a command, or throws a {@link BrokerException} if it failed. */
  static TransactionRecord accepted(Placement placement, String id, Outcome outcome) {
    return switch (outcome) {
      case Accepted(TransactionRecord record) -> record;
      case Rejection rejection -> throw new BrokerException(of(id, rejection));
      default -> throw new BrokerException(OutcomeMapping.error(placement, id, outcome));
    };
  }

  static BrokerError of(String id, Rejection rejection) {
    String subject = "transactional id " + id;
    String transaction = "the transaction of " + subject;
    return switch (rejection) {
      case UNKNOWN_ID ->
          unknown(subject + " is not initialized with this producer id; it may have expired");
      case FENCED ->
          BrokerErrors.of(
              ErrorCode.PRODUCER_FENCED,
              "the producer was fenced: "
                  + subject
                  + " has been initialized again, or is at another epoch");
      case TIMED_OUT ->
          BrokerErrors.of(
              ErrorCode.TRANSACTION_ABORTED, transaction + " timed out and was aborted");
      case ABORTED_BY_OPERATOR ->
          BrokerErrors.of(
              ErrorCode.TRANSACTION_ABORTED, transaction + " was aborted by an operator");
      case EPOCH_ENDED -> invalidState(transaction + " with this epoch has already ended");
      case NOT_OPEN -> invalidState(subject + " has no open transaction");
      case OTHER_DECISION ->
          invalidState(transaction + " has already ended with the opposite decision");
      case OTHER_NUMBER ->
          invalidState("the open transaction of " + subject + " has another number")
              .withField("number");
      case ENDING ->
          BrokerErrors.of(
                  ErrorCode.TRANSACTION_ENDING,
                  "the previous transaction of " + subject + " is still being completed")
              .withRetryAfterMillis(RETRY_MILLIS);
      case TOO_MANY_PARTITIONS ->
          overLimit(
              "partitions",
              "a transaction can have at most %d partitions"
                  .formatted(TransactionLimits.PARTITIONS_MAX),
              TransactionLimits.PARTITIONS_MAX);
      case TOO_MANY_GROUPS ->
          overLimit(
              "groups",
              "a transaction can have at most %d consumer groups"
                  .formatted(TransactionLimits.GROUPS_MAX),
              TransactionLimits.GROUPS_MAX);
      case TOO_MANY_IDS ->
          overLimit(
              TransactionRequests.ID_FIELD,
              "a Raft group can store at most %d transactional ids; reuse ids, or wait until idle ones expire"
                  .formatted(TransactionLimits.IDS_MAX),
              TransactionLimits.IDS_MAX);
    };
  }

  static BrokerError doesNotExist(String id) {
    return unknown("transactional id " + id + " does not exist");
  }

  static BrokerError notAdded(String id, Participant participant) {
    String kind = participant instanceof Participant.Group ? "group" : "partition";
    return invalidState(
        "the %s was not added to an open transaction of transactional id %s".formatted(kind, id));
  }

  private static BrokerError unknown(String message) {
    return BrokerErrors.of(ErrorCode.UNKNOWN_TRANSACTIONAL_ID, message)
        .withField(TransactionRequests.ID_FIELD);
  }

  private static BrokerError invalidState(String message) {
    return BrokerErrors.of(ErrorCode.INVALID_TRANSACTION_STATE, message);
  }

  private static BrokerError overLimit(String field, String message, int limit) {
    return BrokerErrors.overLimit(ErrorCode.LIMIT_EXCEEDED, field, message, limit);
  }
}
