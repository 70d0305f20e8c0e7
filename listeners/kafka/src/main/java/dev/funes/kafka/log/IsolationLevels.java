package dev.funes.kafka.log;

import dev.funes.broker.Isolation;
import org.apache.kafka.common.protocol.Errors;

/** Reads the isolation level of Fetch and ListOffsets. */
final class IsolationLevels {
  private IsolationLevels() {}

  static Isolation of(byte level) {
    return switch (level) {
      case 0 -> Isolation.READ_UNCOMMITTED;
      case 1 -> Isolation.READ_COMMITTED;
      default ->
          throw Errors.INVALID_REQUEST.exception("isolation_level must be 0 or 1, was " + level);
    };
  }
}
