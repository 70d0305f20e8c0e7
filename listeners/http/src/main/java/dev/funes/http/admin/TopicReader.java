package dev.funes.http.admin;

import dev.funes.broker.Broker;
import dev.funes.cluster.TopicConfig;
import dev.funes.http.admin.TopicResponses.Config;
import dev.funes.http.admin.TopicResponses.Details;
import dev.funes.http.admin.TopicResponses.Group;
import dev.funes.http.admin.TopicResponses.PartitionRow;
import dev.funes.http.admin.TopicResponses.Summary;
import dev.funes.http.web.WebRequest;
import dev.funes.proto.v1.DescribeTopicRequest;
import dev.funes.proto.v1.DescribeTopicResponse;
import dev.funes.proto.v1.GroupActivity;
import dev.funes.proto.v1.Topic;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Collects what one request's principal may see of a topic. */
record TopicReader(Broker broker, WebRequest request) {
  CompletableFuture<DescribeTopicResponse> describe(String name) {
    return broker
        .topics()
        .describe(request.context(), DescribeTopicRequest.newBuilder().setName(name).build());
  }

  Details details(DescribeTopicResponse described) {
    Topic topic = described.getTopic();
    String name = topic.getName();
    List<PartitionRow> partitions =
        described.getPartitionsList().stream().map(PartitionRow::of).toList();
    VisibleActivity sample = VisibleActivity.latest(broker, request);
    List<Group> groups =
        groupsByTopic(sample, Set.of(topic.getTopicId())).getOrDefault(name, List.of());
    return Details.of(
        Summary.of(
            name,
            topic.getTopicId(),
            topic.getPartitionCount(),
            cleanupPolicy(name, topic.getConfigsMap()),
            sample,
            groups),
        partitions,
        allows(Operation.DESCRIBE_CONFIGS, name) ? Config.of(topic.getConfigsMap()) : List.of(),
        topic);
  }

  /** Describes a topic after a change, which must not appear to have failed if only this does. */
  Details changed(Topic topic) {
    String name = topic.getName();
    DescribeTopicResponse.Builder described = DescribeTopicResponse.newBuilder().setTopic(topic);
    if (allows(Operation.DESCRIBE, name)) {
      BestEffort.read(
              request,
              () -> describe(name).exceptionally(_ -> DescribeTopicResponse.getDefaultInstance()))
          .ifPresent(found ->
              described
                  .addAllPartitions(found.getPartitionsList())
                  .getTopicBuilder()
                  .setKeySubject(found.getTopic().getKeySubject())
                  .setValueSubject(found.getTopic().getValueSubject()));
    }
    return details(described.build());
  }

  /** Omits the groups that have been deleted since the sample, if the cluster can tell. */
  Map<String, List<Group>> groupsByTopic(VisibleActivity sample, Set<Long> topicIds) {
    List<GroupActivity> sampled = sample.groupsOf(topicIds);
    return Group.byTopic(
        broker.isServing()
            ? BestEffort.refreshed(broker, request, sampled).orElse(sampled)
            : sampled);
  }

  /** Returns null if the principal may not describe the topic's configs. */
  @Nullable String cleanupPolicy(String topic, Map<String, String> configs) {
    TopicConfig policy = TopicConfig.CLEANUP_POLICY;
    return allows(Operation.DESCRIBE_CONFIGS, topic)
        ? configs.getOrDefault(policy.key(), policy.defaultValue(configs))
        : null;
  }

  private boolean allows(Operation operation, String topic) {
    return broker.authorizer().allows(request.context(), operation, Resource.topic(topic));
  }
}
