package dev.funes.raft.health;

import dev.funes.cluster.NodeId;
import dev.funes.raft.RaftGroupStatus;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Raft group that this node leads.
 *
 * @param stalledMillis how long it has had entries to commit without committing any
 * @param stuck the followers that lack entries, and have acknowledged none for a moment
 */
public record LedGroup(RaftGroupStatus status, long stalledMillis, Set<NodeId> stuck) {

  /** Includes this node. */
  Set<NodeId> voters(NodeId self) {
    return Stream.concat(
            Stream.of(self),
            status.followers().stream()
                .filter(each -> !each.listener())
                .map(RaftGroupStatus.Follower::node))
        .collect(Collectors.toSet());
  }
}
