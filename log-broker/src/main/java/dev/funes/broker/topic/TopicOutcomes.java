package dev.funes.broker.topic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.cluster.Placement;
import dev.funes.cluster.Topic;
import dev.funes.replication.metadata.TopicOutcome;

/** Maps the outcomes of topic changes to broker errors. */
public final class TopicOutcomes {
  private TopicOutcomes() {}

  /** Throws {@link BrokerException} unless the change was made. */
  public static void requireDone(Placement placement, TopicOutcome outcome) {
    switch (outcome) {
      case TopicOutcome.Created _, TopicOutcome.Altered _, TopicOutcome.Deleted _ -> {}
      case TopicOutcome.TopicExists(Topic topic) ->
          throw new BrokerException(
              BrokerErrors.of(ErrorCode.TOPIC_EXISTS, "topic " + topic.name() + " already exists")
                  .withField("name"));
      case TopicOutcome.UnknownTopic(String name) ->
          throw new BrokerException(BrokerErrors.unknownTopic(name));
      case TopicOutcome.LimitExceeded(long partitionsMax) ->
          throw new BrokerException(
              BrokerErrors.overLimit(
                  ErrorCode.LIMIT_EXCEEDED,
                  "partition_count",
                  "the cluster would have more than " + partitionsMax + " partitions",
                  partitionsMax));
      case TopicOutcome.Invalid(String field, String why) ->
          throw new BrokerException(BrokerErrors.invalid(field, why));
      case TopicOutcome.NotLeader(var leader) ->
          throw new BrokerException(BrokerErrors.notLeader(placement, leader));
      case TopicOutcome.Busy(long retryAfterMillis) ->
          throw new BrokerException(
              BrokerErrors.retry(
                  "the cluster metadata cannot be changed right now",
                  Math.max(1, retryAfterMillis)));
      case TopicOutcome.DiskFull(var shortage) ->
          throw new BrokerException(BrokerErrors.diskFull(shortage));
      case TopicOutcome.UnknownOutcome(String why) ->
          throw new BrokerException(BrokerErrors.unknownOutcome(why));
    }
  }
}
