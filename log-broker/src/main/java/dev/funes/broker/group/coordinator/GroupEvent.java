package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import dev.funes.group.Member;
import dev.funes.replication.command.OffsetUpdate;
import java.util.Set;

/** An input to the state machine of a consumer group. */
sealed interface GroupEvent {
  /** True if the event can make the record larger by adding or changing a member. */
  default boolean isJoin() {
    return this instanceof Join || this instanceof Enter || this instanceof ClassicJoin;
  }

  /**
   * A member joins, reconnects or changes its subscription.
   *
   * @param member its settings, without partitions
   * @param returning true if it presented the id of an earlier join; otherwise its id is new
   */
  record Join(Member member, boolean returning) implements GroupEvent {}

  /** A polling member joins or rejoins under an id of its choice, which starts a generation. */
  record Enter(Member member) implements GroupEvent {}

  /**
   * A classic member joins or rejoins, and enters the generation that results from the step.
   *
   * @param owned the partitions that it still consumes. It releases all other revoked ones
   */
  record ClassicJoin(Member member, boolean mustExist, Set<PartitionId> owned)
      implements GroupEvent {}

  /** A member leaves or is removed. */
  record Leave(String memberId, LeaveReason why) implements GroupEvent {}

  /** A member has stopped consuming these partitions. */
  record Release(String memberId, Set<PartitionId> partitions) implements GroupEvent {
    public Release {
      partitions = Set.copyOf(partitions);
    }
  }

  /** An operator removes a member. */
  record Kick(String memberOrInstanceId) implements GroupEvent {}

  /** An operator pauses or resumes consumption. */
  record Pause(boolean paused) implements GroupEvent {}

  /** Committed offsets are updated once no member owns their partitions. */
  record Reset(OffsetUpdate update) implements GroupEvent {}

  /** The topics or the coordinator have changed. */
  record Refresh() implements GroupEvent {}

  enum LeaveReason {
    ITSELF,
    SESSION_ENDED,
    RELEASE_TIMED_OUT,
    REVOKED
  }
}
