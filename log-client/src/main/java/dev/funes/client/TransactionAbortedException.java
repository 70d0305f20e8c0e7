package dev.funes.client;

/**
 * Thrown by {@link Transaction#commit} when the transaction was not committed and never will be.
 *
 * <p>The code gives the reason, and is never UNKNOWN_OUTCOME:
 *
 * <ul>
 *   <li>TRANSACTION_ABORTED: the transaction timed out, or an operator aborted it.
 *   <li>PRODUCER_FENCED: another producer has opened the same transactional id.
 *   <li>NOT_OWNER or UNKNOWN_MEMBER: a consumer whose offsets were added has lost a partition, or
 *       the lease on an acknowledged queue record has ended.
 *   <li>Any other code: a record or the offsets could not be written.
 * </ul>
 */
public final class TransactionAbortedException extends FunesException {
  private static final long serialVersionUID = 1L;

  private final boolean retriable;

  TransactionAbortedException(FunesException reason) {
    this(reason, isRetriable(reason.code()));
  }

  TransactionAbortedException(FunesException reason, boolean retriable) {
    super(
        reason.code() == ErrorCode.UNKNOWN_OUTCOME ? ErrorCode.TIMEOUT : reason.code(),
        message(reason),
        reason.field(),
        reason.limit(),
        reason);
    this.retriable = retriable;
  }

  private static String message(FunesException reason) {
    String text = reason.getMessage();
    return reason.code() == ErrorCode.TRANSACTION_ABORTED && text != null
        ? text
        : "the transaction was aborted: " + text;
  }

  private static boolean isRetriable(ErrorCode code) {
    return switch (code) {
      case TRANSACTION_ABORTED,
          UNKNOWN_TRANSACTIONAL_ID,
          UNKNOWN_PRODUCER,
          OUT_OF_ORDER_SEQUENCE,
          NOT_OWNER,
          UNKNOWN_MEMBER ->
          true;
      default -> CallFailure.isTransient(code);
    };
  }

  /**
   * Returns true if the reason is temporary, such as a timeout or a rebalance, so the work can
   * succeed in a new transaction. Returns false for an invalid record, a missing permission or a
   * fenced producer, for example.
   */
  public boolean isRetriable() {
    return retriable;
  }
}
