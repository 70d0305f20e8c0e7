package dev.funes.broker.group.coordinator;

import dev.funes.group.OpaqueBytes;
import java.util.Set;

/** The coordinator's response to a {@link ClassicRequest}. */
public sealed interface ClassicResult {
  record Admitted(int generation) implements ClassicResult {}

  /** The response to a sync, with the topics that the member subscribes to. */
  record Assigned(String protocol, OpaqueBytes assignment, Set<String> topics)
      implements ClassicResult {}

  /** A response without data. */
  enum Code implements ClassicResult {
    OK,
    MUST_REJOIN,
    OTHER_GENERATION,
    UNKNOWN_MEMBER,
    REPLACED,
    INCOMPATIBLE,
    FULL
  }
}
