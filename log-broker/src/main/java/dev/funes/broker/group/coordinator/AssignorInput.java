package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.group.Assignor;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The members and topics for which an assignor computes an assignment.
 *
 * @param members in the order in which they joined
 * @param topics those that at least one member subscribes to
 * @param sticky each partition's current, intended or last owner, which may have left
 * @param zones gives the zones that have a replica of a partition
 */
record AssignorInput(
    List<AssignorMember> members,
    Collection<Topic> topics,
    Map<PartitionId, String> sticky,
    Function<PartitionId, Set<String>> zones) {

  /** Returns the target owner of each partition that has a subscriber. */
  Map<PartitionId, String> assign(Assignor assignor) {
    return switch (assignor) {
      case BALANCED -> StickyAssignment.of(this, (_, _) -> false);
      case RANGE -> RangeAssignment.of(this);
      case RACK ->
          StickyAssignment.of(
              this, (zone, partition) -> !zone.isEmpty() && zones.apply(partition).contains(zone));
    };
  }
}
