package dev.funes.broker;

import java.util.Optional;

/** The outcome of an append. */
public sealed interface AppendResult {
  /** The partition's leader, if it is known and the client should send further batches there. */
  Optional<LeaderHint> leader();

  /**
   * The batch is committed.
   *
   * @param duplicate true if an earlier attempt wrote it
   */
  record Appended(long baseOffset, boolean duplicate, Optional<LeaderHint> leader)
      implements AppendResult {}

  /** The batch was not written, unless the code is {@link ErrorCode#UNKNOWN_OUTCOME}. */
  record Failed(BrokerError error, Optional<LeaderHint> leader) implements AppendResult {
    public Failed(BrokerError error) {
      this(error, Optional.ofNullable(error.leader()));
    }
  }
}
