package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * Reports an operation that failed permanently, or kept failing until its timeout. Programs should
 * test {@link #code()}. The message is a single line for people, and its wording can change.
 */
public sealed class FunesException extends RuntimeException
    permits CommitFencedException,
        OffsetOutOfRangeException,
        RequestTimeoutException,
        TransactionAbortedException {
  private static final long serialVersionUID = 1L;

  private boolean outcomeUnknown;
  private final ErrorCode code;
  private final String field;
  private final long limit;

  FunesException(ErrorCode code, String message) {
    this(code, message, "", 0, null);
  }

  FunesException(ErrorCode code, String message, @Nullable Throwable cause) {
    this(code, message, "", 0, cause);
  }

  FunesException(
      ErrorCode code, String message, String field, long limit, @Nullable Throwable cause) {
    super(message, cause);
    this.code = code;
    this.field = field;
    this.limit = limit;
  }

  /** Returns the error code. */
  public final ErrorCode code() {
    return code;
  }

  /** Returns the request field at fault, such as {@code topic}, or an empty string if none. */
  public final String field() {
    return field;
  }

  /**
   * Returns the limit that was exceeded, in the unit that the message names, or 0 if none. For
   * {@link ErrorCode#OFFSET_CONFLICT}, returns the partition's end offset.
   */
  public final long limit() {
    return limit;
  }

  /** Returns a copy with the caller's stack trace, for rethrowing on another thread. */
  FunesException rethrowable() {
    return new FunesException(code, String.valueOf(getMessage()), field, limit, this);
  }

  /**
   * True if a request for a change was sent but not confirmed, so that it may have been applied. A
   * request that is safe to repeat has the code of its last failure, such as {@link
   * ErrorCode#TIMEOUT}; any other has {@link ErrorCode#UNKNOWN_OUTCOME}. False does not prove that
   * a produced record was not written.
   */
  public boolean isOutcomeUnknown() {
    return outcomeUnknown || code == ErrorCode.UNKNOWN_OUTCOME;
  }

  static FunesException unconfirmed(ErrorCode code, CallFailure last) {
    FunesException failure =
        new FunesException(
            code, "the request may or may not have been applied: " + last.message(), last.cause());
    failure.outcomeUnknown = true;
    return failure;
  }
}
