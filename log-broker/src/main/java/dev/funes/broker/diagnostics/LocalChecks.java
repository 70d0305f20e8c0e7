package dev.funes.broker.diagnostics;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.PeerClient;
import dev.funes.cluster.FeatureLevel;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.proto.v1.DescribeClusterResponse;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.HostReport;
import dev.funes.proto.v1.Node;
import dev.funes.proto.v1.PortProbe;
import dev.funes.proto.v1.Severity;
import dev.funes.replication.disk.DiskReserve;
import dev.funes.replication.disk.ProcessLimits;
import dev.funes.time.HostClock;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Checks this host for a configured node, which need not be running. The methods block for a few
 * seconds at most, and create no directory. Not thread-safe.
 */
public final class LocalChecks {
  private final Placement placement;
  private final NodeId self;
  private final PeerClient peers;
  private final FindingCollector findings = new FindingCollector();

  /** The nodes that respond as members of the configured cluster. */
  private final List<Node> running;

  private record Space(FileStore store) implements DiskReserve.FileSystem {
    @Override
    public long usableBytes() throws IOException {
      return store.getUsableSpace();
    }

    @Override
    public long totalBytes() throws IOException {
      return store.getTotalSpace();
    }
  }

  public LocalChecks(Placement placement, NodeId self, PeerClient peers) {
    this.placement = placement;
    this.self = self;
    this.peers = peers;
    this.running =
        BlockingProbes.all(placement.nodes().stream().map(this::describe).toList()).join().stream()
            .flatMap(Optional::stream)
            .toList();
  }

  private CompletableFuture<Optional<Node>> describe(NodeEndpoint node) {
    DescribeClusterRequest request = DescribeClusterRequest.newBuilder().setLocalOnly(true).build();
    // A longer limit than between nodes, because this process has only just started.
    return peers
        .call(node.id(), request, DescribeClusterResponse.class, 5_000, BrokerErrors::unavailable)
        .handle((response, failure) ->
            failure == null
                    && response.getClusterId().equals(placement.clusterId())
                    && response.getNodeId() == node.id().value()
                ? Optional.of(response.getNodes(0))
                : Optional.empty());
  }

  /** True if the node already runs, and therefore holds its ports. */
  public boolean isRunning() {
    return isRunning(self);
  }

  private boolean isRunning(NodeId id) {
    return running.stream().anyMatch(node -> node.getAddress().getNodeId() == id.value());
  }

  /** Adds the result of a check that the caller has made. */
  public void add(Severity severity, String code, String text, String advice) {
    findings.add(severity, code, FindingPhrases.capitalized(text)).advice(advice);
  }

  /** For a directory that does not exist yet, checks the one in which it would be created. */
  public void checkDisks(List<Path> directories, long reserveBytes) {
    List<Path> existing = directories.stream().map(LocalChecks::existing).distinct().toList();
    new FsyncProbes(existing, System::nanoTime)
        .measure()
        .join()
        .forEach(probe -> HostRules.fsync(probe, findings));
    try {
      Set<FileStore> stores = new LinkedHashSet<>();
      for (Path directory : existing) {
        stores.add(Files.getFileStore(directory));
      }
      for (FileStore store : stores) {
        DiskReserve reserve =
            new DiskReserve(
                self, new Space(store), reserveBytes, () -> 0, () -> 0, System::nanoTime);
        HostRules.disk(reserve.own(), reserve.totalBytes(), findings);
      }
    } catch (IOException e) {
      findings.problem("disk", "The free space cannot be read: " + e.getMessage() + ".");
    }
  }

  private static Path existing(Path directory) {
    Path path = directory.toAbsolutePath();
    while (!Files.exists(path) && path.getParent() != null) {
      path = path.getParent();
    }
    return path;
  }

  /** Checks the limits of this process, which a node started from the same shell inherits. */
  public void checkLimits() {
    ProcessLimits limits = ProcessLimits.ofThisProcess();
    HostReport report =
        HostReport.newBuilder()
            .setOpenFilesMax(limits.openFilesMax())
            .setMappingsMax(limits.mappingsMax())
            .build();
    HostRules.openFiles(report, findings);
    HostRules.mappings(report, findings);
  }

  /** Compares this host's clock with those of the running nodes. */
  public void checkClock() {
    for (Node node : running) {
      int id = node.getAddress().getNodeId();
      if (id != self.value()) {
        ClockOffset.measure(peers, new NodeId(id), HostClock.SYSTEM)
            .join()
            .ifPresent(offset -> HostRules.clock(ClockOffset.ZERO.from(offset), id, findings));
      }
    }
  }

  /** A node that is down is only a warning, because it may not have been started yet. */
  public void checkPeers() {
    List<PortProbe> probes = PortProbes.ofOthers(placement, self).join();
    for (NodeEndpoint node : placement.nodes()) {
      if (node.id().equals(self)) {
        continue;
      }
      List<String> failures =
          probes.stream()
              .filter(each -> each.getNodeId() == node.id().value() && !each.getFailure().isEmpty())
              .map(HostRules::failure)
              .toList();
      if (!failures.isEmpty()) {
        findings
            .add(
                isRunning(node.id()) ? Severity.SEVERITY_PROBLEM : Severity.SEVERITY_WARNING,
                "peer-ports",
                "Node %s cannot be reached at %s."
                    .formatted(node.id(), FindingPhrases.list(failures)))
            .advice(
                "If that node is running, check its 'host' and 'bind' settings and the firewall.");
      } else if (isRunning(node.id())) {
        findings.ok(
            "peer-ports", "Node %s can be reached at its port and raft-port.".formatted(node.id()));
      } else {
        findings
            .problem(
                "peer-ports",
                "%s accepts connections, but does not respond as node %s of cluster %s."
                    .formatted(node.clientAddress(), node.id(), placement.clusterId()))
            .advice(
                "Check the address, and that 'cluster' and the 'security' section are the same on all nodes.");
      }
    }
  }

  /** Compares this installation with the running nodes. */
  public void checkVersion(String version) {
    Node.Builder installed =
        Node.newBuilder()
            .setReachable(true)
            .setVersion(version)
            .setSupportedFeatureLevel(FeatureLevel.SUPPORTED);
    installed.getAddressBuilder().setNodeId(self.value());
    if (!NodeVersions.reportIfOutdated(installed.build(), running, "version", findings)) {
      findings.ok(
          "version",
          "%s, on Java %s."
              .formatted(
                  FindingPhrases.capitalized(NodeVersions.of(installed.build())),
                  Runtime.version().feature()));
    }
  }

  public void reportSecurity(List<String> warnings) {
    HostRules.security(warnings, findings);
  }

  public List<Finding> results() {
    return findings.list();
  }
}
