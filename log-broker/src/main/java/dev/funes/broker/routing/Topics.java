package dev.funes.broker.routing;

import dev.funes.broker.BrokerException;
import dev.funes.broker.Errors;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.RaftGroupId;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.replication.node.Replica;
import java.util.concurrent.CompletableFuture;

/** Finds topics by name, and what carries their partitions. Any thread may call. */
public final class Topics {
  private final Replica replica;
  private final Barriers barriers;

  Topics(Replica replica, Barriers barriers) {
    this.replica = replica;
    this.barriers = barriers;
  }

  /**
   * The topic of that name. A name that this node has not heard of is looked up once more behind
   * everything that was decided before, so that a topic exists here as soon as it exists anywhere.
   * Fails with a {@link BrokerException} when there is none; throws it when the name cannot be one.
   */
  public CompletableFuture<Topic> find(String name) {
    return find(name, 0);
  }

  /**
   * The same, for a client that knows the topic by this id. Ids only grow, so a lower id here means
   * that this node has not yet applied the topic's re-creation. The result may have any id.
   */
  public CompletableFuture<Topic> find(String name, long expectedId) {
    String problem = TopicName.problem(name);
    if (problem != null) {
      throw new BrokerException(Errors.invalid("topic", problem));
    }
    Topic known = replica.view().topic(name);
    if (known != null && known.topicId() >= expectedId) {
      return CompletableFuture.completedFuture(known);
    }
    return barriers
        .view()
        .thenApply(
            view -> {
              Topic found = view.topic(name);
              if (found == null) {
                throw new BrokerException(Errors.unknownTopic(name));
              }
              return found;
            });
  }

  /** True when a client expects a deleted topic of the same name; 0 expects any topic. */
  public static boolean isRecreated(Topic topic, long expectedId) {
    return expectedId != 0 && topic.topicId() != expectedId;
  }

  /** The id of a partition that the topic has. */
  public static PartitionId partition(Topic topic, int partition) {
    if (!topic.hasPartition(partition)) {
      throw new BrokerException(
          Errors.unknownPartition(topic.name(), partition, topic.partitionCount()));
    }
    return topic.partition(partition);
  }

  public RaftGroupId raftGroup(PartitionId partition) {
    return replica.placement().raftGroupOf(partition);
  }
}
