package dev.funes.broker.diagnostics;

import dev.funes.broker.BrokenPaths;
import dev.funes.broker.cluster.SecurityStatus;
import dev.funes.proto.v1.ClusterMember;
import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.Figure;
import dev.funes.proto.v1.HostReport;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.NodeDuty;
import dev.funes.proto.v1.RaftGroup;
import dev.funes.proto.v1.Severity;
import dev.funes.units.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Explains the state of a node.
 *
 * @param host empty if the node did not report it, or if the principal may not know it
 */
record NodeRules(Node node, ClusterFacts cluster, HostReport host, long nowMillis) {
  /** Higher than the limit for a probe, because these fsyncs cover up to several megabytes. */
  private static final double FSYNC_MILLIS_MAX = 100;

  private static final double HEAP_SHARE_MAX = 0.9;

  private static final int PATHS_SHOWN_MAX = 4;

  /** Leadership returns to a restarted node some seconds after it has caught up. */
  private static final long SETTLING_MILLIS = 60_000;

  ExplainResponse explain() {
    FindingCollector findings = new FindingCollector();
    if (node.getReachable()) {
      running(findings);
    } else {
      unreachable(findings);
    }
    paths(findings);
    if (findings.isEmpty()) {
      findings.ok(
          "healthy",
          cluster.detailed()
              ? "Node %d is running, and its replicas are caught up.".formatted(id())
              : "Node %d is running. More detail requires DESCRIBE on the cluster."
                  .formatted(id()));
    }
    duty(findings);
    return findings.explanation(figures());
  }

  /** The broken paths from and to this node. */
  private void paths(FindingCollector findings) {
    List<String> lines = new ArrayList<>();
    for (Node other : cluster.nodes()) {
      lines.addAll(BrokenPaths.lines(other, id()));
      lines.addAll(BrokenPaths.lines(node, other.getAddress().getNodeId()));
    }
    if (!lines.isEmpty()) {
      brokenPaths(lines, findings);
    }
  }

  static void brokenPaths(List<String> lines, FindingCollector findings) {
    String shown =
        lines.stream()
            .limit(PATHS_SHOWN_MAX)
            .map(line -> FindingPhrases.capitalized(line) + ".")
            .collect(Collectors.joining(" "));
    int more = lines.size() - PATHS_SHOWN_MAX;
    findings
        .problem("peer-ports", more > 0 ? shown + " There are " + more + " more." : shown)
        .advice(
            "If both nodes are running, check the firewall, the MTU, and their 'host' and 'bind' settings.");
  }

  private int id() {
    return node.getAddress().getNodeId();
  }

  /** Every node replicates the metadata, even if it does not vote on it. */
  private List<RaftGroup> raftGroups() {
    return cluster.raftGroups().stream()
        .filter(each -> each.getRaftGroup() == 0 || ClusterFacts.voters(each).contains(id()))
        .toList();
  }

  private void unreachable(FindingCollector findings) {
    int spare = raftGroups().stream().mapToInt(cluster::spareVoters).min().orElse(1);
    String cost =
        spare < 0
            ? ""
            : spare == 0
                ? " The other nodes still have a quorum, but lose it if one more fails."
                : " The other nodes still have a quorum.";
    FindingCollector.Draft finding =
        findings
            .problem("unreachable", "Node %d does not respond.%s".formatted(id(), cost))
            .advice(
                "Start the node, or check its log and the network. If it is lost permanently, see 'funes cluster replace-node --help'.")
            .with(FindingFigures.count("Raft groups without this replica", raftGroups().size()));
    if (cluster.detailed()) {
      finding.with(
          FindingFigures.count("partitions without this replica", partitions(raftGroups())));
    }
    leaderless(findings);
  }

  private void running(FindingCollector findings) {
    leaderless(findings);
    ReplicaRules.storage(node, Severity.SEVERITY_PROBLEM, findings);
    ReplicaRules.progress(cluster.raftGroups(), id(), Severity.SEVERITY_PROBLEM, findings);
    if (!cluster.detailed()) {
      return;
    }
    resources(findings);
    certificate(findings);
    NodeVersions.reportIfOutdated(node, cluster.nodes(), "old-version", findings);
    leadership(findings);
  }

  private void leaderless(FindingCollector findings) {
    List<RaftGroup> unavailable =
        raftGroups().stream().filter(each -> !cluster.isAvailable(each)).toList();
    if (!unavailable.isEmpty()) {
      String effect =
          "Node %d has %s without a leader%s."
              .formatted(
                  id(),
                  FindingPhrases.count(unavailable.size(), "Raft group"),
                  partitions(unavailable) > 0
                      ? ", so "
                          + FindingPhrases.count(partitions(unavailable), "partition")
                          + " cannot accept records"
                      : "");
      ReplicaRules.unavailable(cluster, unavailable, "no-leader", effect, findings);
    }
  }

  private void resources(FindingCollector findings) {
    if (host.getRecentFsyncMillis() > FSYNC_MILLIS_MAX) {
      findings
          .warning(
              "slow-fsync",
              "An fsync on node %d takes %s on average. Every write waits for the fsyncs of a majority of replicas."
                  .formatted(id(), Amounts.duration(host.getRecentFsyncMillis())))
          .advice(HostRules.FSYNC_ADVICE)
          .with(FindingFigures.millis("mean fsync", host.getRecentFsyncMillis()));
    }
    if (!node.getDiskShort()
        && HostRules.isDiskLow(
            node.getDataBytesFree(), node.getDiskReserveBytes(), host.getDiskTotalBytes())) {
      findings
          .warning(
              "disk-low",
              "The disk of node %d is nearly full. Writes stop when only the reserve is left."
                  .formatted(id()))
          .advice(HostRules.DISK_ADVICE)
          .with(FindingFigures.bytes("free", node.getDataBytesFree()))
          .with(FindingFigures.bytes("reserve", node.getDiskReserveBytes()));
    }
    StoreRules.ofNode(node, host, findings);
    if (host.getHeapLiveBytes() > HEAP_SHARE_MAX * node.getHeapMaxBytes()) {
      findings
          .warning(
              "heap-low",
              "The heap of node %d is nearly full after garbage collection. The node stops if it runs out."
                  .formatted(id()))
          .advice("Raise -Xmx in FUNES_JAVA_OPTS and restart the node.")
          .with(FindingFigures.bytes("live heap", host.getHeapLiveBytes()))
          .with(FindingFigures.bytes("maximum heap", node.getHeapMaxBytes()));
    }
  }

  private void certificate(FindingCollector findings) {
    long left = node.getCertificateExpiryMillis() - nowMillis;
    if (node.hasCertificateExpiryMillis() && left < SecurityStatus.EXPIRY_NOTICE.toMillis()) {
      findings
          .add(
              left > 0 ? Severity.SEVERITY_WARNING : Severity.SEVERITY_PROBLEM,
              "certificate-expiry",
              (left > 0
                      ? "The certificate of node %d expires in %s."
                      : "The certificate of node %d expired %s ago.")
                  .formatted(id(), Amounts.duration((double) Math.abs(left))))
          .advice("Replace the certificate file. The node reloads it without a restart.")
          .with(FindingFigures.millis("valid for", Math.max(0, left)));
    }
  }

  private List<RaftGroup> led() {
    return cluster.raftGroups().stream()
        .filter(each ->
            each.getRaftGroup() > 0
                && cluster.isAvailable(each)
                && each.getLeader().getNodeId() == id())
        .toList();
  }

  private void leadership(FindingCollector findings) {
    long active =
        cluster.description().getMembersList().stream()
            .filter(each -> each.getDuty() == NodeDuty.NODE_DUTY_ACTIVE)
            .count();
    int total = cluster.description().getDataRaftGroupCount();
    long share = Math.ceilDiv(total, Math.max(1, active));
    boolean isSettled =
        cluster.nodes().stream().allMatch(each -> each.getUptimeMillis() > SETTLING_MILLIS);
    if (isSettled && led().size() > share) {
      findings
          .warning(
              "leadership-imbalance",
              "Node %d leads %d of %d data Raft groups, so it handles more than its share of the writes."
                  .formatted(id(), led().size(), total))
          .advice("Run 'funes cluster balance'.")
          .with(FindingFigures.count("even share", share));
    }
  }

  private void duty(FindingCollector findings) {
    for (ClusterMember member : cluster.description().getMembersList()) {
      if (member.getNode().getNodeId() != id()) {
        continue;
      }
      long left = raftGroups().stream().filter(each -> each.getRaftGroup() > 0).count();
      if (member.getDuty() == NodeDuty.NODE_DUTY_DRAINED) {
        findings
            .warning(
                "drained",
                "Node %d is drained, and has %s left."
                    .formatted(id(), FindingPhrases.count(left, "data Raft group")))
            .advice(
                "Remove it with 'funes cluster remove-node' when none is left, or use it again with 'funes cluster drain --undo'.");
      } else if (member.hasSuccessor()) {
        findings.warning(
            "replaced",
            "Node %d is being replaced by node %d.".formatted(id(), member.getSuccessor()));
      }
    }
  }

  private static long partitions(List<RaftGroup> groups) {
    return groups.stream().mapToLong(RaftGroup::getPartitionCount).sum();
  }

  private List<Figure> figures() {
    List<Figure> figures = new ArrayList<>();
    figures.add(FindingFigures.count("data Raft groups led", led().size()));
    if (cluster.detailed() && node.getReachable()) {
      figures.add(FindingFigures.count("partitions led", partitions(led())));
      figures.add(FindingFigures.millis("uptime", node.getUptimeMillis()));
      figures.add(FindingFigures.bytes("free disk space", node.getDataBytesFree()));
    }
    if (host.hasRecentFsyncMillis()) {
      figures.add(FindingFigures.millis("mean fsync", host.getRecentFsyncMillis()));
    }
    return figures;
  }
}
