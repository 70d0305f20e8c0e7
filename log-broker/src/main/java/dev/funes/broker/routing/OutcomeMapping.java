package dev.funes.broker.routing;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.group.coordinator.GroupProblem;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Placement;
import dev.funes.record.BatchValidator;
import dev.funes.replication.command.Outcome;
import dev.funes.replication.command.TransactionOutcome;
import dev.funes.replication.metadata.PlacementOutcome;

/** Maps the outcomes of replicated commands to errors. */
public final class OutcomeMapping {
  private static final String LEADERSHIP_CHANGED =
      "leadership changed while the request was in flight";
  private static final long CHANGED_RETRY_MILLIS = 10;

  private OutcomeMapping() {}

  /** Throws a {@link BrokerException} unless the command succeeded. */
  public static void requireDone(Placement placement, String subject, Outcome outcome) {
    if (!(outcome instanceof Outcome.Done)) {
      throw new BrokerException(error(placement, subject, outcome));
    }
  }

  /** Throws a {@link BrokerException} unless the change was made. */
  public static void requireDone(Placement placement, PlacementOutcome outcome) {
    BrokerError error =
        switch (outcome) {
          case PlacementOutcome.Done() -> null;
          case PlacementOutcome.Invalid(String field, String why) ->
              BrokerErrors.invalid(field, why);
          case PlacementOutcome.Moved(var replicas) ->
              BrokerErrors.retry("the raft group has moved to nodes " + replicas, 500);
          case PlacementOutcome.NotLeader(var leader) -> BrokerErrors.notLeader(placement, leader);
          case PlacementOutcome.Busy(long retryAfterMillis) ->
              BrokerErrors.retry(
                  "the cluster metadata cannot be changed right now",
                  Math.max(1, retryAfterMillis));
          case PlacementOutcome.UnknownOutcome(String why) -> BrokerErrors.unknownOutcome(why);
        };
    if (error != null) {
      throw new BrokerException(error);
    }
  }

  /**
   * Returns the error for a failed command.
   *
   * @param subject the name of the topic or consumer group, for the message
   * @throws IllegalStateException if the outcome is a success
   */
  public static BrokerError error(Placement placement, String subject, Outcome outcome) {
    return switch (outcome) {
      case Outcome.UnknownPartition() -> BrokerErrors.unknownTopic(subject);
      case Outcome.Moving() -> BrokerErrors.PARTITION_MOVING;
      case Outcome.OutOfOrder(int expected, int sequence) ->
          BrokerErrors.of(
              ErrorCode.OUT_OF_ORDER_SEQUENCE,
              "expected sequence " + expected + ", was " + sequence);
      case Outcome.Fenced(short epoch) ->
          BrokerErrors.of(
              ErrorCode.PRODUCER_FENCED,
              "the producer was fenced by a newer one with epoch " + epoch);
      case Outcome.UnknownProducer() ->
          BrokerErrors.of(
              ErrorCode.UNKNOWN_PRODUCER,
              "the producer id is unknown to this partition, and the batch is not the producer's first");
      case Outcome.NoOpenSlot() ->
          BrokerErrors.of(ErrorCode.INVALID_TRANSACTION_STATE, "the transaction has already ended");
      case Outcome.Invalid(String why) -> BrokerErrors.of(ErrorCode.CORRUPT_BATCH, why);
      case Outcome.NotLeader(var leader, boolean unknownOutcome) ->
          unknownOutcome
              ? BrokerErrors.unknownOutcome(LEADERSHIP_CHANGED)
              : BrokerErrors.notLeader(placement, leader);
      case Outcome.Busy(long retryAfterMillis) ->
          BrokerErrors.retry(
              "this node has too many writes in flight", Math.max(1, retryAfterMillis));
      case Outcome.DiskFull(var shortage) -> BrokerErrors.diskFull(shortage);
      case Outcome.UnknownOutcome(String why) -> BrokerErrors.unknownOutcome(why);
      case Outcome.Conflict(long endOffset) ->
          BrokerErrors.of(
                  ErrorCode.OFFSET_CONFLICT,
                  "the partition of %s ends at offset %d, not at the expected offset"
                      .formatted(subject, endOffset))
              .withLimit(endOffset);
      case Outcome.NotOwner(PartitionId partition) ->
          BrokerErrors.of(
              ErrorCode.NOT_OWNER,
              "a partition is assigned to a member of group "
                  + subject
                  + " other than the caller (topic id and partition: "
                  + partition
                  + ")");
      case Outcome.UnknownMember() ->
          BrokerErrors.of(ErrorCode.UNKNOWN_MEMBER, "group " + subject + " has no such member");
      case Outcome.VersionConflict(long version) ->
          BrokerErrors.retry(
              "group " + subject + " was modified concurrently", CHANGED_RETRY_MILLIS);
      case Outcome.ClassicRejection rejection -> error(subject, rejection);
      case Outcome.UnknownGroup() -> BrokerErrors.unknownGroup(subject);
      case Outcome.BookmarkExists() ->
          BrokerErrors.of(
              ErrorCode.BOOKMARK_EXISTS,
              "group " + subject + " already has a bookmark with this name");
      case Outcome.UnknownBookmark() ->
          BrokerErrors.of(
              ErrorCode.UNKNOWN_BOOKMARK, "group " + subject + " has no bookmark with this name");
      case Outcome.BookmarksFull(int bookmarksMax) ->
          BrokerErrors.overLimit(
              ErrorCode.LIMIT_EXCEEDED,
              "bookmarks-max",
              "group %s has reached its limit of %d bookmarks (bookmarks-max)"
                  .formatted(subject, bookmarksMax),
              bookmarksMax);
      case Outcome.Appended _,
          Outcome.Done _,
          Outcome.Each _,
          Outcome.GroupUpdated _,
          Outcome.RowsChanged _,
          TransactionOutcome _ ->
          throw new IllegalStateException("expected a failure, was " + outcome);
    };
  }

  private static BrokerError error(String group, Outcome.ClassicRejection rejection) {
    return switch (rejection) {
      case HAS_MEMBERS ->
          BrokerErrors.of(ErrorCode.GROUP_NOT_EMPTY, GroupProblem.classicMembers(group).text());
      case NATIVE_IN_USE ->
          BrokerErrors.unavailable("group " + group + " is in use as a native group");
      case OTHER_GENERATION ->
          BrokerErrors.of(ErrorCode.NOT_OWNER, "group " + group + " is in another generation");
      case FENCED_INSTANCE ->
          BrokerErrors.of(
              ErrorCode.MEMBER_REPLACED, "another member has joined with this instance id");
      case UNASSIGNED ->
          BrokerErrors.of(
              ErrorCode.GROUP_RESETTING, "group " + group + " is waiting for its assignment");
    };
  }

  /** Returns the error for a batch that failed validation. */
  public static BrokerError error(BatchValidator.Validation.Invalid invalid) {
    ErrorCode code =
        switch (invalid.reason()) {
          case CORRUPT, UNSUPPORTED -> ErrorCode.CORRUPT_BATCH;
          case MISSING_KEY -> ErrorCode.INVALID_ARGUMENT;
          case BATCH_TOO_LARGE -> ErrorCode.BATCH_TOO_LARGE;
          case RECORD_TOO_LARGE -> ErrorCode.RECORD_TOO_LARGE;
        };
    String prefix = invalid.field() + ": ";
    String message =
        invalid.message().startsWith(prefix) ? invalid.message() : prefix + invalid.message();
    return BrokerErrors.overLimit(code, invalid.field(), message, invalid.limit());
  }
}
