package dev.funes.cli.cluster;

import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.ExitCode;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;

/**
 * Gives rejected partition moves their exit codes. The API reports conflicts and limits as invalid
 * arguments, so the field tells them apart.
 */
final class MoveRejections {
  private MoveRejections() {}

  /** Returns the exception to throw if a move could not be started. */
  static RuntimeException ofStart(FunesException failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (invalidField(failure)) {
      case "to_raft_group" ->
          new CommandFailure(
              ExitCode.USAGE,
              message.replace("to_raft_group", "--to-raft-group"),
              "funes cluster describe",
              failure);
      case "partition" -> unfinishedMoves(ExitCode.CONFLICT, failure);
      case "moves" -> unfinishedMoves(ExitCode.FAILED, failure);
      default -> failure;
    };
  }

  /** Returns the exception to throw if the moves of a balance could not be planned or started. */
  static RuntimeException ofBalance(FunesException failure) {
    return switch (invalidField(failure)) {
      case "partition", "moves" -> unfinishedMoves(ExitCode.CONFLICT, failure);
      default -> failure;
    };
  }

  private static String invalidField(FunesException failure) {
    return failure.code() == ErrorCode.INVALID_ARGUMENT ? failure.field() : "";
  }

  private static CommandFailure unfinishedMoves(int exitCode, FunesException failure) {
    return new CommandFailure(
        exitCode, String.valueOf(failure.getMessage()), "funes cluster moves", failure);
  }
}
