package dev.funes.broker.routing;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;

/** Finds topics by name, and the Raft groups that store their partitions. Thread-safe. */
public final class TopicResolver {
  private final Replica replica;
  private final ReadBarriers barriers;

  TopicResolver(Replica replica, ReadBarriers barriers) {
    this.replica = replica;
    this.barriers = barriers;
  }

  /**
   * Finds a topic. An unknown name is looked up again after a read barrier, so a topic is visible
   * on this node as soon as it has been created on any node. The future fails with a {@link
   * BrokerException} if the topic does not exist.
   *
   * @throws BrokerException if the name is invalid
   */
  public CompletableFuture<Topic> find(String name) {
    return find(name, 0, 0);
  }

  /**
   * Finds a topic that the client knows by the given id, or by no id if it is 0. Topic ids only
   * increase, so a lower local id means that this node has not yet applied the topic's re-creation.
   * The result may have any id; see {@link #isRecreated}.
   *
   * @param partition the partition that the caller needs. If this node does not know it, the topic
   *     is looked up again after a read barrier, because it may have just been added
   */
  public CompletableFuture<Topic> find(String name, long expectedId, int partition) {
    String problem = TopicName.problem(name);
    if (problem != null) {
      throw new BrokerException(BrokerErrors.invalid("topic", problem));
    }
    Topic known = replica.view().topic(name);
    if (known != null && known.topicId() >= expectedId && partition < known.partitionCount()) {
      return CompletableFuture.completedFuture(known);
    }
    return barriers
        .view()
        .thenApply(view -> {
          Topic found = view.topic(name);
          if (found == null) {
            throw new BrokerException(BrokerErrors.unknownTopic(name));
          }
          return found;
        });
  }

  /** A topic that is newer than the view is missing from it too, but is not deleted. */
  public static boolean isDeleted(ClusterView view, long topicId) {
    return topicId <= view.lastTopicId() && view.topic(topicId) == null;
  }

  /**
   * Returns true if the client expects another topic of the same name. The id 0 matches any topic.
   */
  public static boolean isRecreated(Topic topic, long expectedId) {
    return expectedId != 0 && topic.topicId() != expectedId;
  }

  /** Returns the id of a partition, or throws a {@link BrokerException} if it does not exist. */
  public static PartitionId partition(Topic topic, int partition) {
    if (!topic.hasPartition(partition)) {
      throw new BrokerException(
          BrokerErrors.unknownPartition(topic.name(), partition, topic.partitionCount()));
    }
    return topic.partition(partition);
  }

  /** Returns the Raft group that stores the partition. */
  public RaftGroupId raftGroup(PartitionId partition) {
    return replica.placement().raftGroupOf(partition);
  }
}
