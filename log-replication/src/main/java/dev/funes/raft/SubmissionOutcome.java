package dev.funes.raft;

import dev.funes.cluster.NodeId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The result of submitting a command to a Raft group. */
public sealed interface SubmissionOutcome {

  /**
   * The command was committed, and applied on this node.
   *
   * @param reply the result of {@link GroupStateMachine#apply}, read-only
   */
  record Committed(ByteBuffer reply) implements SubmissionOutcome {}

  /**
   * This node does not lead the Raft group, or has lost leadership.
   *
   * @param leader the leader, if known; may be this node if it was re-elected
   * @param outcomeUnknown true if the command entered the local log before leadership was lost, and
   *     so may still be committed; false if it was definitely not written
   */
  record NotLeader(@Nullable NodeId leader, boolean outcomeUnknown) implements SubmissionOutcome {}

  /** The command was definitely not written, so it is safe to retry. */
  record Rejected(String why) implements SubmissionOutcome {}

  /** The command timed out or the node is closing. It may have been committed, or may be later. */
  record Unknown(String why) implements SubmissionOutcome {}
}
