package dev.funes.client;

/**
 * Thrown when a member of a consumer group commits an offset for a partition that it does not own.
 * None of the offsets are committed.
 *
 * <p>The code is NOT_OWNER if the partition was reassigned or its offset was reset. It is
 * UNKNOWN_MEMBER, MEMBER_KICKED or MEMBER_REPLACED if the consumer is no longer a member.
 */
public final class CommitFencedException extends FunesException {
  private static final long serialVersionUID = 1L;

  CommitFencedException(CallFailure failure) {
    super(failure.code(), failure.message(), failure.field(), failure.limit(), failure.cause());
  }

  private CommitFencedException(CommitFencedException cause) {
    super(cause.code(), String.valueOf(cause.getMessage()), cause.field(), cause.limit(), cause);
  }

  @Override
  CommitFencedException rethrowable() {
    return new CommitFencedException(this);
  }
}
