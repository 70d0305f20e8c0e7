package dev.funes.cli.common;

import org.jspecify.annotations.Nullable;

/** Ends a command with an exit code and one line for the user. */
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int exitCode;
  private final @Nullable String hint;

  /** Creates a failure with an optional hint about what to try next. */
  public CommandFailure(
      int exitCode, String message, @Nullable String hint, @Nullable Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
    this.hint = hint;
  }

  /** A failure without a hint. */
  public CommandFailure(int exitCode, String message) {
    this(exitCode, message, null, null);
  }

  /** One of {@link ExitCode}. */
  public int exitCode() {
    return exitCode;
  }

  /** Returns a suggestion for the user's next step, or null. */
  public @Nullable String hint() {
    return hint;
  }
}
