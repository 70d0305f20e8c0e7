package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a {@link PollingHeartbeat}. */
public sealed interface HeartbeatResult {
  /**
   * The sender is a member.
   *
   * @param epoch the group's generation, for the member's heartbeats and commits
   * @param intervalMillis when the next heartbeat is due
   * @param ownsPartitions true also while it releases its last partition
   * @param assignment all partitions that the member may consume, in order; null if unchanged
   */
  record Accepted(
      String memberId,
      long epoch,
      int intervalMillis,
      boolean ownsPartitions,
      @Nullable List<PartitionId> assignment)
      implements HeartbeatResult {}

  /** The sender has left or is suspended. */
  record Left() implements HeartbeatResult {}

  /** The sender's state is out of date. It must drop its partitions and rejoin. */
  record Fenced() implements HeartbeatResult {}

  /** The sender cannot join, because a running member has its instance id. */
  record InstanceInUse() implements HeartbeatResult {}

  /** The sender must repeat the heartbeat with the partitions that it owns. */
  record OwnedPartitionsNeeded() implements HeartbeatResult {}
}
