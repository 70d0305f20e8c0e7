package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.HostReport;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.UnreadableTopic;
import java.util.List;

/** Reports a failing object store, and the records that cannot be read from it. */
final class StoreRules {
  private StoreRules() {}

  static void ofNode(Node node, HostReport host, FindingCollector findings) {
    if (!node.getStoreFailure().isEmpty()) {
      failing(node, findings).with(FindingFigures.bytes("backlog", host.getTierBacklogBytes()));
    }
    node.getUnreadableTopicsList().forEach(each -> unreadable(each, findings));
  }

  /** Reports each cause once, although several nodes may have found it. */
  static void ofTopic(String topic, boolean isTiered, List<Node> nodes, FindingCollector findings) {
    nodes.stream()
        .flatMap(node -> node.getUnreadableTopicsList().stream())
        .filter(each -> each.getTopic().equals(topic))
        .distinct()
        .forEach(each -> unreadable(each, findings));
    if (isTiered) {
      nodes.stream()
          .filter(node -> !node.getStoreFailure().isEmpty())
          .findFirst()
          .ifPresent(node -> failing(node, findings));
    }
  }

  private static FindingCollector.Draft failing(Node node, FindingCollector findings) {
    return findings
        .problem(
            "object-store",
            "Node %d cannot use the object store: %s."
                .formatted(node.getAddress().getNodeId(), node.getStoreFailure()))
        .advice(
            "Check the store and the object-store settings. Until it works, segments stay on the disks, and backups and reads of offloaded records can fail.");
  }

  private static void unreadable(UnreadableTopic topic, FindingCollector findings) {
    findings
        .problem(
            "remote-unreadable",
            "Records of topic %s cannot be read from the object store: %s."
                .formatted(FindingPhrases.quoted(topic.getTopic()), topic.getProblem()))
        .advice(
            "Put the objects back, or recover the records from a backup. To continue without them, run 'funes topic trim'.")
        .with(FindingFigures.count("unreadable segments", topic.getSegments()));
  }
}
