package dev.funes.server.definitions;

import dev.funes.broker.TopicApi;
import dev.funes.cluster.Topic;
import dev.funes.proto.v1.AddPartitionsRequest;
import dev.funes.proto.v1.AlterTopicConfigsRequest;
import dev.funes.proto.v1.AssessedChange;
import dev.funes.proto.v1.ConfigChange;
import dev.funes.proto.v1.CreateTopicRequest;
import dev.funes.security.Operation;
import dev.funes.security.Resource;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Plans the requests that create and alter topics, and tries each as a dry run. A dry run leaves
 * out a new schema, because its subject may not be registered yet.
 */
record TopicSteps(ClusterAccess cluster, Plan plan) {
  void create(TopicDefinition topic) {
    CreateTopicRequest request = tryCreation(topic);
    plan.step(Plan.Phase.TOPICS, () -> topics().create(cluster.context(), request));
  }

  /** Configures a topic that an earlier step creates with this many partitions. */
  void configureNew(TopicDefinition topic, int partitions, Plan.Phase phase) {
    if (!topic.addTo(new Fields()).written().isEmpty()) {
      var _ = tryCreation(topic);
      alter(topic.initial(partitions), topic, phase);
    }
  }

  void alter(TopicDefinition before, TopicDefinition after, Plan.Phase phase) {
    boolean exists = cluster.view().topic(after.name()) != null;
    if (exists && after.partitions() < before.partitions()) {
      throw Plan.invalid(
          "partitions cannot be reduced from %d to %d"
              .formatted(before.partitions(), after.partitions()));
    }
    if (after.partitions() > before.partitions()) {
      cluster.require(Operation.ALTER, Resource.topic(after.name()));
      var request =
          AddPartitionsRequest.newBuilder()
              .setName(after.name())
              .setPartitionCount(after.partitions())
              .build();
      if (exists) {
        ClusterAccess.await(() ->
            topics().addPartitions(cluster.context(), request.toBuilder().setDryRun(true).build()));
      }
      plan.step(phase, () -> topics().addPartitions(cluster.context(), request));
    }
    if (!after.configs().equals(before.configs())) {
      cluster.require(Operation.ALTER_CONFIGS, Resource.topic(after.name()));
      if (exists) {
        var trial =
            changes(after.name(), withoutSchema(before), withoutSchema(after))
                .setDryRun(true)
                .build();
        ClusterAccess.await(() -> topics().alterConfigs(cluster.context(), trial));
        plan.assess(AssessedChange.newBuilder().setAlterTopicConfigs(trial));
        noteRetention(before.preview(), after.preview());
      }
      var request = changes(after.name(), before.configs(), after.configs()).build();
      plan.step(phase, () -> topics().alterConfigs(cluster.context(), request));
    }
  }

  /** Requires the permission to create the topic of a queue or exchange. */
  void requireCreate(String name) {
    if (!cluster.allows(Operation.CREATE, Resource.CLUSTER)) {
      cluster.require(Operation.CREATE, Resource.topic(name));
    }
  }

  /** The limits themselves may be unchanged, and are then not among the differences. */
  private void noteRetention(Topic before, Topic after) {
    if (after.hasRetention() && !before.hasRetention()) {
      plan.note(
          "topic %s: the cleanup policy turns on retention: %s, retention-bytes: %s"
              .formatted(
                  after.name(),
                  Amount.DURATION.write(after.settings().retentionMillis()),
                  Amount.SIZE.write(after.settings().retentionBytes())));
    }
  }

  private CreateTopicRequest tryCreation(TopicDefinition topic) {
    var request =
        CreateTopicRequest.newBuilder().setName(topic.name()).setPartitionCount(topic.partitions());
    var trial = request.clone().putAllConfigs(withoutSchema(topic)).setDryRun(true).build();
    ClusterAccess.await(() -> topics().create(cluster.context(), trial));
    return request.putAllConfigs(topic.configs()).build();
  }

  private static AlterTopicConfigsRequest.Builder changes(
      String name, Map<String, String> before, Map<String, String> after) {
    var request = AlterTopicConfigsRequest.newBuilder().setName(name);
    after.forEach((key, value) -> {
      // Another subject would reset the mode.
      if (!value.equals(before.get(key)) || key.equals(TopicDefinition.MODE)) {
        request.addChangesBuilder().setName(key).setSet(value);
      }
    });
    before.keySet().stream()
        .filter(key -> !after.containsKey(key))
        .forEach(key -> request.addChanges(ConfigChange.newBuilder().setName(key)));
    return request;
  }

  private static Map<String, String> withoutSchema(TopicDefinition topic) {
    Map<String, String> configs = new HashMap<>(topic.configs());
    configs.keySet().removeAll(Set.of(TopicDefinition.SUBJECT, TopicDefinition.MODE));
    return configs;
  }

  private TopicApi topics() {
    return cluster.broker().topics();
  }
}
