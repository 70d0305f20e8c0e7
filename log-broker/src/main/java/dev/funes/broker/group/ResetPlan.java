package dev.funes.broker.group;

import dev.funes.broker.OffsetQuery;
import dev.funes.cluster.Topic;
import dev.funes.group.OffsetTarget;
import dev.funes.proto.v1.ResetOffset;
import dev.funes.replication.command.OffsetUpdate;
import dev.funes.state.OffsetCause;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The offset changes of a reset.
 *
 * @param undoneId the history entry that an undo reverts; otherwise 0
 * @param moves sorted by topic and partition
 */
record ResetPlan(OffsetCause cause, long undoneId, List<Move> moves) {
  ResetPlan {
    moves = List.copyOf(moves);
  }

  /** The change of one offset, as the response reports it. */
  record Move(long topicId, ResetOffset response) {
    OffsetTarget target() {
      return new OffsetTarget(
          topicId, response.getPartition(), response.hasToOffset() ? response.getToOffset() : null);
    }
  }

  /**
   * The requested change for one partition.
   *
   * @param from the committed offset, or null if there is none
   */
  record Target(Topic topic, int partition, @Nullable Long from, Destination destination) {}

  /** The requested position, before it is resolved against the log. */
  sealed interface Destination {
    record Start() implements Destination {}

    record End() implements Destination {}

    /** The first record at or after the time, or the end if there is none. */
    record AtTime(long millis) implements Destination {}

    /** An offset that is clamped between the log start offset and the end offset. */
    record Clamped(long offset) implements Destination {}

    /** A number of records after an offset, or before it. */
    record Shift(OffsetQuery.Shift shift) implements Destination {}

    /** An offset that may lie outside the log. Null deletes the committed offset. */
    record Exactly(@Nullable Long offset) implements Destination {}
  }

  OffsetUpdate update() {
    return new OffsetUpdate(cause, undoneId, moves.stream().map(Move::target).toList());
  }
}
