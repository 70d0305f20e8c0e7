package dev.funes.broker.group.coordinator;

import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Assigns each subscriber a contiguous range of each topic's partitions. Topics with the same
 * subscribers and partition count are therefore co-partitioned.
 */
final class RangeAssignment {
  private RangeAssignment() {}

  static Map<PartitionId, String> of(AssignorInput input) {
    Map<PartitionId, String> target = new HashMap<>();
    for (Topic topic : input.topics()) {
      List<AssignorMember> subscribers =
          input.members().stream()
              .filter(member -> member.topicIds().contains(topic.topicId()))
              .toList();
      for (int number = 0; !subscribers.isEmpty() && number < topic.partitionCount(); number++) {
        target.put(
            topic.partition(number), subscriber(subscribers, number, topic.partitionCount()));
      }
    }
    return target;
  }

  /** If the partitions do not divide evenly, the first subscribers get one more. */
  private static String subscriber(
      List<AssignorMember> subscribers, int number, int partitionCount) {
    int each = partitionCount / subscribers.size();
    int more = partitionCount % subscribers.size();
    int ofFirst = more * (each + 1);
    int index = number < ofFirst ? number / (each + 1) : more + (number - ofFirst) / each;
    return subscribers.get(index).memberId();
  }
}
