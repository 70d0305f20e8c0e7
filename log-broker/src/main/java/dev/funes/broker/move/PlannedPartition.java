package dev.funes.broker.move;

import dev.funes.broker.PartitionLoads.Load;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.exchange.ResourceNames;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What the {@link MovePlanner} knows about a partition.
 *
 * @param incidental true if the user did not create it as a topic: it is internal, or holds an
 *     exchange or a queue of one partition, which may be short-lived and was placed near its client
 */
record PlannedPartition(PartitionId id, RaftGroupId raftGroup, Load load, boolean incidental) {

  static List<PlannedPartition> allOf(
      ClusterView view, Map<PartitionId, Load> loads, QueueLookup queues) {
    List<PlannedPartition> all = new ArrayList<>();
    for (Topic topic : view.topics()) {
      boolean incidental = isIncidental(topic, queues);
      topic
          .partitions()
          .forEach(id ->
              all.add(
                  new PlannedPartition(
                      id,
                      view.placement().raftGroupOf(id),
                      loads.getOrDefault(id, Load.NONE),
                      incidental)));
    }
    return all;
  }

  private static boolean isIncidental(Topic topic, QueueLookup queues) {
    return ResourceNames.isReserved(topic.name())
        || (topic.partitionCount() == 1
            && queues.ofTopic(topic.topicId()).stream().anyMatch(queue -> queue.getOwnsTopic()));
  }
}
