package dev.funes.broker.diagnostics;

import dev.funes.proto.v1.Node;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Judges the host and the version of a node. */
final class HostRules {
  static final double FSYNC_WARNING_MILLIS = 50;
  static final String FSYNC_ADVICE =
      "Use a local SSD that other programs do not keep busy, at least for the Raft log.";
  static final String DISK_ADVICE = "Enlarge the disk, or shorten the retention of large topics.";

  private HostRules() {}

  /** True if less than twice the reserve, or less than 5 % of the disk, is free. */
  static boolean isDiskLow(long freeBytes, long reserveBytes, long totalBytes) {
    return freeBytes / 2 < reserveBytes || freeBytes < totalBytes / 20;
  }

  /** Reports a node that runs an older version than another. Returns false if it does not. */
  static boolean outdated(Node node, ClusterFacts cluster, String code, Findings findings) {
    Node newest =
        cluster.nodes().stream().filter(Node::getReachable).max(HostRules::byVersion).orElse(node);
    if (byVersion(node, newest) >= 0) {
      return false;
    }
    findings
        .warning(
            code,
            "Node %d runs %s, but node %d runs %s."
                .formatted(
                    node.getAddress().getNodeId(),
                    version(node),
                    newest.getAddress().getNodeId(),
                    version(newest)))
        .advice("Finish the rolling upgrade.");
    return true;
  }

  static String version(Node node) {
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
