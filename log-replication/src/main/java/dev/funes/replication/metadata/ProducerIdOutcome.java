package dev.funes.replication.metadata;

import dev.funes.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/** The result of a request for a producer id. */
public sealed interface ProducerIdOutcome {

  /** A new, unique id. Its first epoch is 0. */
  record Allocated(long producerId) implements ProducerIdOutcome {}

  /** Another node leads the metadata Raft group. */
  record NotLeader(@Nullable NodeId leader) implements ProducerIdOutcome {}

  record Busy(long retryAfterMillis) implements ProducerIdOutcome {}

  /** An id may have been allocated. Unused ids are harmless, so a retry is safe. */
  record UnknownOutcome(String why) implements ProducerIdOutcome {}
}
