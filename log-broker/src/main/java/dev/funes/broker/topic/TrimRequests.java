package dev.funes.broker.topic;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.PartitionTrim;
import dev.funes.proto.v1.TrimPosition;
import dev.funes.proto.v1.TrimTopicRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Validates requests to trim a topic. Every method throws {@link BrokerException}. */
final class TrimRequests {
  private TrimRequests() {}

  /** The requested partitions, each with its position. */
  static List<PartitionTrim> partitions(Topic topic, TrimTopicRequest request) {
    if (request.getTopicId() != 0 && request.getTopicId() != topic.topicId()) {
      throw new BrokerException(
          BrokerErrors.of(
                  ErrorCode.UNKNOWN_TOPIC,
                  "topic %s has id %d, not %d"
                      .formatted(topic.name(), topic.topicId(), request.getTopicId()))
              .withField("topic_id"));
    }
    if (request.hasAllBefore() == (request.getPartitionsCount() > 0)) {
      throw invalid("partitions", "exactly one of partitions and all_before must be given");
    }
    if (request.hasAllBefore()) {
      requirePosition("all_before", request.getAllBefore());
      PartitionTrim.Builder trim = PartitionTrim.newBuilder().setBefore(request.getAllBefore());
      return IntStream.range(0, topic.partitionCount())
          .mapToObj(partition -> trim.setPartition(partition).build())
          .toList();
    }
    Set<Integer> seen = new HashSet<>();
    for (PartitionTrim trim : request.getPartitionsList()) {
      if (!seen.add(TopicResolver.partition(topic, trim.getPartition()).partition())) {
        throw invalid("partitions", "partition " + trim.getPartition() + " is listed twice");
      }
      requirePosition("before", trim.getBefore());
    }
    return request.getPartitionsList();
  }

  static void requireWithinLog(Topic topic, int partition, long offset, long endOffset) {
    if (offset > endOffset) {
      throw new BrokerException(
          BrokerErrors.overLimit(
              ErrorCode.INVALID_ARGUMENT,
              "offset",
              "offset %d is beyond the end offset %d of partition %d of topic %s; nothing was deleted"
                  .formatted(offset, endOffset, partition, topic.name()),
              endOffset));
    }
  }

  private static void requirePosition(String field, TrimPosition position) {
    if (!position.hasOffset() && !position.hasTimestampMillis() && !position.getEnd()) {
      throw invalid(field, field + " must have an offset, a timestamp_millis, or end set to true");
    }
    requireNotNegative("offset", position.getOffset());
    requireNotNegative("timestamp_millis", position.getTimestampMillis());
  }

  private static void requireNotNegative(String field, long value) {
    if (value < 0) {
      throw invalid(field, field + " must be 0 or more, was " + value);
    }
  }

  private static BrokerException invalid(String field, String message) {
    return new BrokerException(BrokerErrors.invalid(field, message));
  }
}
