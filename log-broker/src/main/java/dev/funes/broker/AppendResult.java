package dev.funes.broker;

import java.util.Optional;
import java.util.OptionalLong;

/** The outcome of an append. */
public sealed interface AppendResult {
  /** The partition's leader, if it is known and the client should send further batches there. */
  Optional<LeaderHint> leader();

  /**
   * The batch is committed.
   *
   * @param duplicate true if an earlier attempt wrote it
   * @param appendTimeMillis the timestamp that this node gave the records, if it replaced theirs
   */
  record Appended(
      long baseOffset,
      boolean duplicate,
      Optional<LeaderHint> leader,
      OptionalLong appendTimeMillis)
      implements AppendResult {
    public Appended(long baseOffset, boolean duplicate, Optional<LeaderHint> leader) {
      this(baseOffset, duplicate, leader, OptionalLong.empty());
    }
  }

  /** The batch was not written, unless the code is {@link ErrorCode#UNKNOWN_OUTCOME}. */
  record Failed(BrokerError error, Optional<LeaderHint> leader) implements AppendResult {
    public Failed(BrokerError error) {
      this(error, Optional.ofNullable(error.leader()));
    }
  }
}
