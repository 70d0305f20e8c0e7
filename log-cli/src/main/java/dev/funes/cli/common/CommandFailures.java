package dev.funes.cli.common;

import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.OffsetOutOfRangeException;
import dev.funes.mirror.MirrorException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Maps any exception to an exit code and a one-line message. */
public final class CommandFailures {
  private static final String CHECK_NODES =
      "check that the cluster is running; set its address with --server or"
          + " FUNES_SERVER, or start a local cluster with 'funes dev'";

  private CommandFailures() {}

  public static CommandFailure explain(Throwable thrown) {
    Throwable cause = unwrap(thrown);
    return switch (cause) {
      case CommandFailure failure -> failure;
      case FunesException failure -> explain(failure);
      case MirrorException failure ->
          new CommandFailure(
              switch (failure.kind()) {
                case UNREACHABLE -> ExitCode.UNREACHABLE;
                case DENIED -> ExitCode.DENIED;
                case NOT_FOUND -> ExitCode.NOT_FOUND;
                case OTHER -> ExitCode.FAILED;
              },
              Terminal.printable(oneLine(failure)),
              null,
              failure);
      case FileNotFoundException e -> new CommandFailure(ExitCode.NOT_FOUND, oneLine(e), null, e);
      case NoSuchFileException e ->
          new CommandFailure(ExitCode.NOT_FOUND, "no such file: " + e.getFile(), null, e);
      case AccessDeniedException e ->
          new CommandFailure(ExitCode.FAILED, "permission denied: " + e.getFile(), null, e);
      case IOException e -> new CommandFailure(ExitCode.FAILED, oneLine(e), null, e);
      case IllegalArgumentException e -> new CommandFailure(ExitCode.USAGE, oneLine(e), null, e);
      default ->
          new CommandFailure(
              ExitCode.FAILED,
              "internal error: " + cause.getClass().getSimpleName() + ": " + oneLine(cause),
              "run the command with --verbose for a stack trace",
              cause);
    };
  }

  private static CommandFailure explain(FunesException failure) {
    int exitCode =
        switch (failure.code()) {
          case INVALID_ARGUMENT -> ExitCode.USAGE;
          case UNKNOWN_TOPIC,
              UNKNOWN_PARTITION,
              UNKNOWN_GROUP,
              UNKNOWN_MEMBER,
              UNKNOWN_BOOKMARK,
              UNKNOWN_QUEUE,
              UNKNOWN_EXCHANGE,
              UNKNOWN_SUBJECT,
              UNKNOWN_SCHEMA_VERSION,
              UNKNOWN_SCHEMA,
              UNKNOWN_USER,
              UNKNOWN_ROLE,
              UNKNOWN_TRANSACTIONAL_ID,
              OFFSET_OUT_OF_RANGE ->
              ExitCode.NOT_FOUND;
          case TOPIC_EXISTS,
              PRODUCER_FENCED,
              OFFSET_CONFLICT,
              MEMBER_KICKED,
              MEMBER_REPLACED,
              NOT_OWNER,
              QUEUE_IN_USE,
              GROUP_NOT_EMPTY,
              GROUP_RESETTING,
              QUEUE_EXISTS,
              BOOKMARK_EXISTS,
              USER_EXISTS,
              ROLE_EXISTS,
              ID_CONFLICT,
              INVALID_TRANSACTION_STATE,
              TRANSACTION_ABORTED,
              NOTHING_TO_UNDO ->
              ExitCode.CONFLICT;
          case UNAVAILABLE, UNREACHABLE, TIMEOUT, RETRY, DISK_FULL, NOT_LEADER, UNKNOWN_OUTCOME ->
              ExitCode.UNREACHABLE;
          case UNAUTHENTICATED, PERMISSION_DENIED -> ExitCode.DENIED;
          case RECORD_TOO_LARGE,
              BATCH_TOO_LARGE,
              CORRUPT_BATCH,
              INVALID_RECORD,
              INVALID_SCHEMA,
              INCOMPATIBLE_SCHEMA,
              SCHEMA_SOFT_DELETED,
              SCHEMA_NOT_SOFT_DELETED,
              SCHEMA_IN_USE,
              OUT_OF_ORDER_SEQUENCE,
              UNKNOWN_PRODUCER,
              LIMIT_EXCEEDED,
              CLOSED,
              INTERNAL ->
              ExitCode.FAILED;
        };
    if (failure.code() == ErrorCode.TIMEOUT && failure.field().equals("transaction")) {
      return new CommandFailure(
          exitCode,
          oneLine(failure)
              + "; wait longer with --timeout, or end it with 'funes transaction abort'",
          null,
          failure);
    }
    if (failure instanceof OffsetOutOfRangeException range && !range.isTopicRecreated()) {
      return new CommandFailure(
          exitCode,
          oneLine(failure) + "; read from 'start' for the records that are left",
          outOfRangeHint(failure),
          failure);
    }
    String hint =
        switch (failure.isOutcomeUnknown() ? ErrorCode.UNKNOWN_OUTCOME : failure.code()) {
          case UNREACHABLE -> CHECK_NODES;
          case UNKNOWN_OUTCOME -> "check whether the change was made before you repeat the command";
          case UNAUTHENTICATED ->
              "'funes profile show' prints the servers, CA and credentials in use; choose others with --profile, or see 'funes help profile'";
          case PERMISSION_DENIED ->
              "an administrator can check the rules with 'funes acl test' and grant access with 'funes acl add'";
          case UNAVAILABLE, TIMEOUT -> "funes cluster status";
          case DISK_FULL ->
              "'funes cluster describe' shows free disk space; you can still read, trim and"
                  + " delete topics";
          case OFFSET_OUT_OF_RANGE -> outOfRangeHint(failure);
          default -> null;
        };
    return new CommandFailure(exitCode, oneLine(failure), hint, failure);
  }

  /**
   * Explains a failure while a command follows work that the cluster has accepted.
   *
   * @param work such as "the scrub"
   */
  public static CommandFailure afterStart(String work, String hint, FunesException failure) {
    return new CommandFailure(
        explain(failure).exitCode(),
        "%s has started, but its outcome is unknown: %s".formatted(work, oneLine(failure)),
        hint,
        failure);
  }

  private static String outOfRangeHint(FunesException failure) {
    String partition = "TOPIC:PARTITION";
    if (failure instanceof OffsetOutOfRangeException range) {
      if (range.isTopicRecreated()) {
        return "run the command again to read the new topic";
      }
      partition = range.partition().topic() + ":" + range.partition().partition();
    }
    return "'funes offsets reset GROUP --to start --topic %s' resets a group to the partition's oldest retained record"
        .formatted(partition);
  }

  private static Throwable unwrap(Throwable thrown) {
    Throwable cause = thrown;
    while ((cause instanceof ExecutionException
            || cause instanceof CompletionException
            || cause instanceof UncheckedIOException)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  private static String oneLine(Throwable thrown) {
    @Nullable String message = thrown.getMessage();
    return message == null
        ? thrown.getClass().getSimpleName()
        : message.lines().findFirst().orElse("");
  }
}
