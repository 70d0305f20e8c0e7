package dev.funes.cli;

import dev.funes.cli.common.ClientNames;
import dev.funes.cli.common.CommandFailure;
import dev.funes.cli.common.CommandFailures;
import dev.funes.cli.common.ExitCode;
import dev.funes.cli.common.Terminal;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Prints an error as one line, followed by a hint if standard error is a terminal. */
final class ErrorPrinter {
  private final FunesCommand root;

  ErrorPrinter(FunesCommand root) {
    this.root = root;
  }

  /** Reports invalid arguments and returns the exit code. */
  static int printUsageError(ParameterException failure, String[] args) {
    CommandLine command = failure.getCommandLine();
    String message = UsageMessages.of(failure, List.of(args)).replaceAll("\\R", " ");
    print(
        command.getErr(),
        message,
        command.getCommandSpec().qualifiedName() + " --help",
        /* verbose= */ null);
    return ExitCode.USAGE;
  }

  /** Reports an exception thrown by a command and returns the exit code. */
  int printFailure(Exception thrown, CommandLine command, ParseResult parsed) {
    if (thrown instanceof ParameterException usageError) {
      return printUsageError(usageError, new String[0]);
    }
    CommandFailure failure = withLoginFailure(CommandFailures.explain(thrown), thrown);
    ClientNames names = ClientNames.of(command.getCommandSpec());
    String hint = failure.hint();
    print(
        command.getErr(),
        names.inMessage(String.valueOf(failure.getMessage())),
        hint == null ? null : names.inHint(hint),
        root.isVerbose() ? thrown : null);
    return failure.exitCode();
  }

  /** A client can only say that its token was rejected or missing, and the login knows why. */
  private CommandFailure withLoginFailure(CommandFailure failure, Throwable thrown) {
    CommandFailure reason = root.loginFailure();
    if (reason == null || failure.equals(reason)) {
      return failure;
    }
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof FunesException rejected
          && rejected.code() == ErrorCode.UNAUTHENTICATED) {
        // The rest of the message may say how far the command got.
        String message =
            String.valueOf(failure.getMessage())
                .replace(
                    String.valueOf(rejected.getMessage()), String.valueOf(reason.getMessage()));
        return new CommandFailure(reason.exitCode(), message, null, thrown);
      }
    }
    return failure;
  }

  private static void print(
      PrintWriter err, String message, @Nullable String hint, @Nullable Throwable verbose) {
    err.println("funes: " + message);
    if (hint != null && Terminal.onStandardError()) {
      err.println("hint: " + hint);
    }
    if (verbose != null) {
      verbose.printStackTrace(err);
    }
    err.flush();
  }
}
