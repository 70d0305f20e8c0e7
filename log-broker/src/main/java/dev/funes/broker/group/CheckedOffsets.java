package dev.funes.broker.group;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.OffsetCommit;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.state.CommittedOffset;
import dev.funes.state.GroupOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The offsets of a request that has a result for each partition, divided by their validity. */
record CheckedOffsets(List<GroupOffset> accepted, Map<NamedPartition, BrokerError> rejected) {
  /** Returns the last offset of each partition. */
  static Map<NamedPartition, OffsetCommit> latest(List<OffsetCommit> offsets) {
    Map<NamedPartition, OffsetCommit> latest = new LinkedHashMap<>();
    offsets.forEach(each -> latest.put(new NamedPartition(each.topic(), each.partition()), each));
    return latest;
  }

  /** Throws a {@link BrokerException} if too many offsets are valid. */
  static CheckedOffsets of(ClusterView view, Map<NamedPartition, OffsetCommit> offsets) {
    Map<NamedPartition, BrokerError> rejected = new HashMap<>();
    List<GroupOffset> accepted = new ArrayList<>();
    offsets.forEach((partition, offset) -> {
      BrokerError problem = problem(view, partition, offset);
      if (problem != null) {
        rejected.put(partition, problem);
        return;
      }
      accepted.add(
          new GroupOffset(
              id(view, partition).topicId(),
              partition.partition(),
              new CommittedOffset(offset.offset(), offset.leaderEpoch(), offset.metadata(), 0)));
    });
    if (accepted.size() > OffsetCommit.PARTITIONS_MAX) {
      throw new BrokerException(
          BrokerErrors.overLimit(
              ErrorCode.LIMIT_EXCEEDED,
              "offsets",
              "a commit must have at most %d partitions, has %d"
                  .formatted(OffsetCommit.PARTITIONS_MAX, accepted.size()),
              OffsetCommit.PARTITIONS_MAX));
    }
    return new CheckedOffsets(accepted, rejected);
  }

  /** Returns a view in which a missing partition really does not exist. */
  static CompletableFuture<ClusterView> viewWith(
      Routing routes, Collection<NamedPartition> partitions) {
    ClusterView view = routes.replica().view();
    return partitions.stream().allMatch(partition -> missing(view, partition) == null)
        ? CompletableFuture.completedFuture(view)
        : routes.barriers().view();
  }

  private static @Nullable BrokerError problem(
      ClusterView view, NamedPartition partition, OffsetCommit offset) {
    BrokerError missing = missing(view, partition);
    if (missing != null) {
      return missing;
    }
    if (TopicResolver.isRecreated(topic(view, partition), offset.expectedTopicId())) {
      return BrokerErrors.topicRecreated(ErrorCode.UNKNOWN_TOPIC, partition.topic());
    }
    // kafkajs resets a group by committing -1 or -2.
    return offset.metadataProblem("");
  }

  static @Nullable BrokerError missing(ClusterView view, NamedPartition partition) {
    Topic topic = view.topic(partition.topic());
    if (topic == null) {
      // A name that no topic has may be long, and a request can repeat it for many partitions.
      return BrokerErrors.of(ErrorCode.UNKNOWN_TOPIC, "the topic does not exist")
          .withField("topic");
    }
    return topic.hasPartition(partition.partition())
        ? null
        : BrokerErrors.unknownPartition(
            topic.name(), partition.partition(), topic.partitionCount());
  }

  private static Topic topic(ClusterView view, NamedPartition existing) {
    return Objects.requireNonNull(view.topic(existing.topic()));
  }

  static PartitionId id(ClusterView view, NamedPartition existing) {
    return topic(view, existing).partition(existing.partition());
  }
}
