package dev.funes.server;

import dev.funes.broker.NodeSecurity;
import dev.funes.broker.PeerClient;
import dev.funes.broker.cluster.SecurityStatus;
import dev.funes.broker.diagnostics.FoundingRule;
import dev.funes.broker.diagnostics.IssuerRules;
import dev.funes.broker.diagnostics.LocalChecks;
import dev.funes.cluster.BuildInfo;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.Severity;
import dev.funes.security.SecurityView;
import dev.funes.server.grpc.peer.GrpcPeerClient;
import dev.funes.server.grpc.transport.PeerChannels;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.time.ClusterTime;
import dev.funes.time.HostClock;
import java.util.ArrayList;
import java.util.List;

/** Checks whether this host is fit to run a configured node. It blocks, and changes nothing. */
public final class HostCheck {
  private HostCheck() {}

  /**
   * Runs the checks. They contact only the nodes of the configuration.
   *
   * @throws StartException if the node's TLS files cannot be used
   */
  public static List<Finding> run(NodeConfig config) {
    NodeSecurity security = config.loadSecurity(ClusterTime.of(HostClock.SYSTEM));
    try (PeerClient peers =
        new GrpcPeerClient(new PeerChannels(config::placement, PeerDialer.of(security)))) {
      LocalChecks checks = new LocalChecks(config.placement(), config.self(), peers);
      checks.checkDisks(
          List.of(config.raftData(), config.data()), config.replicaLimits().diskReserveBytes());
      checks.checkClock();
      checks.checkLimits();
      checkOwnPorts(config, checks);
      checks.checkPeers();
      if (security != null) {
        checks.reportSecurity(new SecurityStatus(config.self(), security, null).warnings());
      }
      checks.checkVersion(BuildInfo.version());
      List<Finding> findings = new ArrayList<>(checks.results());
      findings.addAll(FoundingRule.check(config.newClusterNeedsAllNodes(), config.placement()));
      if (security != null) {
        findings.addAll(IssuerRules.check(security.issuers().settings(), SecurityView.EMPTY));
      }
      return findings;
    }
  }

  private static void checkOwnPorts(NodeConfig config, LocalChecks checks) {
    if (checks.isRunning()) {
      checks.add(Severity.SEVERITY_OK, "ports", "The node is running, and holds its ports.", "");
      return;
    }
    try {
      ListenChecks.requireFreePorts(config);
      ListenChecks.loopbackWarning(config)
          .ifPresentOrElse(
              warning -> checks.add(Severity.SEVERITY_WARNING, "ports", warning + ".", ""),
              () -> checks.add(Severity.SEVERITY_OK, "ports", "The node's ports are free.", ""));
    } catch (StartException e) {
      checks.add(
          Severity.SEVERITY_PROBLEM,
          "ports",
          e.getMessage() + ".",
          "Correct the configuration, or stop the process that holds the port.");
    }
  }
}
