package dev.funes.broker.cluster;

import dev.funes.cluster.Topic;
import dev.funes.proto.v1.Node;
import dev.funes.replication.node.Replica;
import dev.funes.replication.remote.TieredStorage;
import java.util.ArrayList;
import java.util.List;

/** The part of a node's status that concerns the object store. It never calls the store. */
final class StoreStatus {
  private static final int TOPICS_MAX = 1_000;
  private static final int TOPIC_LINES_MAX = 10;

  private StoreStatus() {}

  static void describe(Replica replica, Node.Builder node) {
    TieredStorage tiers = replica.tieredStorage();
    if (tiers == null) {
      if (replica.dataGroups().stream().anyMatch(TieredStorage::hasOffloaded)) {
        node.setStoreFailure("it has tiered partitions, but its configuration has no object-store");
      }
      return;
    }
    node.setStoreFailure(tiers.failure());
    for (var each : tiers.unreadable()) {
      Topic topic = replica.view().topic(each.topicId());
      if (topic != null && node.getUnreadableTopicsCount() < TOPICS_MAX) {
        node.addUnreadableTopicsBuilder()
            .setTopic(topic.name())
            .setSegments(each.segments())
            .setProblem(each.problem());
      }
    }
  }

  static List<String> problems(Node node) {
    int id = node.getAddress().getNodeId();
    List<String> problems = new ArrayList<>();
    if (!node.getStoreFailure().isEmpty()) {
      problems.add("node %d cannot use the object store: %s".formatted(id, node.getStoreFailure()));
    }
    for (var each : node.getUnreadableTopicsList().stream().limit(TOPIC_LINES_MAX).toList()) {
      problems.add(
          "node %d cannot read records of topic %s from the object store: %s"
              .formatted(id, each.getTopic(), each.getProblem()));
    }
    if (node.getUnreadableTopicsCount() > TOPIC_LINES_MAX) {
      problems.add("node %d cannot read records of more topics; run 'funes doctor'".formatted(id));
    }
    return problems;
  }
}
