package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import dev.funes.group.GroupRecord;
import java.util.Map;
import java.util.Set;

/**
 * The state of a consumer group on its coordinator at one point in time.
 *
 * @param connected the ids of the members whose streams are open, or who have polled recently
 * @param subscribed the partitions that members consume or are about to be assigned
 * @param target the id of the member that should own each partition
 */
public record GroupSnapshot(
    GroupRecord record,
    Set<String> connected,
    Set<PartitionId> subscribed,
    Map<PartitionId, String> target) {
  public GroupSnapshot {
    connected = Set.copyOf(connected);
    subscribed = Set.copyOf(subscribed);
    target = Map.copyOf(target);
  }
}
