package dev.funes.replication.compaction;

/** Ends a pass early for an expected reason. Its swaps so far stay, and a later pass continues. */
final class PassStopped extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean failure;

  private PassStopped(String reason, boolean failure) {
    super(reason, null, false, false);
    this.failure = failure;
  }

  /** The pass is obsolete, for example because leadership moved or the topic was deleted. */
  static PassStopped cancelled(String reason) {
    return new PassStopped(reason, false);
  }

  /** The cause may persist, so it is reported to the operator. */
  static PassStopped failed(String reason) {
    return new PassStopped(reason, true);
  }

  boolean isFailure() {
    return failure;
  }
}
