package dev.funes.http.records;

import dev.funes.broker.Broker;
import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.Isolation;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.cluster.Topic;
import dev.funes.cluster.TopicName;
import dev.funes.http.web.HttpProblem;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.FetchOffsetsRequest;
import dev.funes.proto.v1.StoredOffset;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A topic that the principal of a request may use, and the broker's operations on it. */
record TopicAccess(Broker broker, WebRequest request, Topic topic) {
  /** Checks the permission first, so that a denial does not reveal whether the topic exists. */
  static TopicAccess require(Broker broker, WebRequest request, Operation operation) {
    return require(broker, request, operation, request.path("topic"));
  }

  static TopicAccess require(Broker broker, WebRequest request, Operation operation, String name) {
    request.call(
        () -> broker.authorizer().require(request.context(), operation, Resource.topic(name)));
    Topic known = broker.view().topic(name);
    return new TopicAccess(broker, request, known == null ? latest(broker, request, name) : known);
  }

  /** Returns a version of the topic that has this partition, or throws UNKNOWN_PARTITION. */
  TopicAccess withPartition(int partition) {
    if (topic.hasPartition(partition)) {
      return this;
    }
    // This node may not have applied the addition yet. An offset lookup waits for it.
    request.call(() ->
        broker
            .log()
            .listOffsets(request.context(), List.of(OffsetQuery.latest(name(), partition)))
            .thenApply(results -> results.getFirst().offset()));
    return new TopicAccess(broker, request, current());
  }

  /**
   * Returns the isolation that the request asks for; throws a {@link HttpProblem} if it is invalid.
   */
  Isolation isolation() {
    String text = request.query("isolation").orElse("committed");
    return switch (text) {
      case "committed", "read_committed" -> Isolation.READ_COMMITTED;
      case "uncommitted", "read_uncommitted" -> Isolation.READ_UNCOMMITTED;
      default ->
          throw HttpProblem.invalid(
              "isolation", "isolation must be committed or uncommitted, was '" + text + "'");
    };
  }

  /** True if the topic has a schema whose subject the principal may not describe. */
  boolean hidesSchema() {
    String subject = topic.schemaSubject();
    return subject != null
        && !broker
            .authorizer()
            .allows(request.context(), Operation.DESCRIBE, Resource.subject(subject));
  }

  String name() {
    return topic.name();
  }

  /** Returns the topic as this node knows it now; throws UNKNOWN_TOPIC if it has been deleted. */
  Topic current() {
    Topic current = broker.view().topic(name());
    if (current == null || current.topicId() != topic.topicId()) {
      throw deleted();
    }
    return current;
  }

  BrokerException deleted() {
    return new BrokerException(
        BrokerErrors.of(ErrorCode.UNKNOWN_TOPIC, "topic " + name() + " was deleted")
            .withField("topic"));
  }

  /**
   * Returns one result per query, with the request's isolation, and throws if any of them fails.
   */
  List<OffsetResult.Found> offsets(List<OffsetQuery> queries) {
    List<OffsetQuery> isolated = queries.stream().map(each -> each.with(isolation())).toList();
    return request.call(() ->
        broker
            .log()
            .listOffsets(request.context(), isolated)
            .thenApply(results -> results.stream().map(TopicAccess::found).toList()));
  }

  /** Returns the committed offsets of a group by partition; none if the group does not exist. */
  Map<Integer, Long> committed(String group) {
    FetchOffsetsRequest fetch =
        FetchOffsetsRequest.newBuilder().setGroup(group).addTopics(name()).build();
    try {
      return request
          .call(() -> broker.offsets().fetch(request.context(), fetch))
          .getOffsetsList()
          .stream()
          .collect(Collectors.toMap(StoredOffset::getPartition, StoredOffset::getOffset));
    } catch (BrokerException e) {
      if (e.error().code() == ErrorCode.UNKNOWN_GROUP) {
        return Map.of();
      }
      throw e;
    }
  }

  private static OffsetResult.Found found(OffsetResult result) {
    return switch (result) {
      case OffsetResult.Found found -> found;
      case OffsetResult.Failed(BrokerError error) -> throw new BrokerException(error);
    };
  }

  /** A topic that was just created on another node is visible here after it has been described. */
  private static Topic latest(Broker broker, WebRequest request, String name) {
    String problem = TopicName.problem(name);
    if (problem != null) {
      throw HttpProblem.invalid("topic", problem);
    }
    DescribeTopicRequest describe = DescribeTopicRequest.newBuilder().setName(name).build();
    request.call(() -> broker.topics().describe(request.context(), describe));
    Topic topic = broker.view().topic(name);
    if (topic == null) {
      throw new BrokerException(BrokerErrors.unknownTopic(name));
    }
    return topic;
  }
}
