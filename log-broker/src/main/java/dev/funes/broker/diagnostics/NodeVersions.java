package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.Node;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Compares the versions of nodes. */
final class NodeVersions {
  private NodeVersions() {}

  /** Reports a node that runs an older version than another. Returns false if it does not. */
  static boolean reportIfOutdated(
      Node node, List<Node> nodes, String code, FindingCollector findings) {
    Node newest =
        nodes.stream().filter(Node::getReachable).max(NodeVersions::byVersion).orElse(node);
    if (byVersion(node, newest) >= 0) {
      return false;
    }
    findings
        .warning(
            code,
            "Node %d runs %s, but node %d runs %s."
                .formatted(
                    node.getAddress().getNodeId(),
                    of(node),
                    newest.getAddress().getNodeId(),
                    of(newest)))
        .advice("Finish the rolling upgrade.");
    return true;
  }

  static String of(Node node) {
    return "version %s (feature level %d)"
        .formatted(node.getVersion(), node.getSupportedFeatureLevel());
  }

  private static int byVersion(Node first, Node second) {
    int byLevel =
        Integer.compare(first.getSupportedFeatureLevel(), second.getSupportedFeatureLevel());
    return byLevel != 0 ? byLevel : Arrays.compare(numbers(first), numbers(second));
  }

  private static int[] numbers(Node node) {
    return Pattern.compile("\\d{1,9}")
        .matcher(node.getVersion())
        .results()
        .mapToInt(each -> Integer.parseInt(each.group()))
        .toArray();
  }
}
