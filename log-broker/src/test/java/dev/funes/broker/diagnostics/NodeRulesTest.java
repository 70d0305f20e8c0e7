package dev.funes.broker.diagnostics;

import static dev.funes.broker.diagnostics.TestCluster.GIB;
import static dev.funes.broker.diagnostics.TestCluster.NOW;
import static dev.funes.broker.diagnostics.TestCluster.codes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.ExplainResponse;
import dev.funes.proto.v1.HostReport;
import dev.funes.proto.v1.NodeDuty;
import dev.funes.proto.v1.Severity;
import org.junit.jupiter.api.Test;

class NodeRulesTest {
  private static final long DAY = 86_400_000;

  private final TestCluster cluster = new TestCluster(3);
  private final HostReport.Builder host =
      HostReport.newBuilder()
          .setDiskTotalBytes(100 * GIB)
          .setHeapLiveBytes(GIB / 4)
          .setRecentFsyncMillis(3);

  private ExplainResponse explain() {
    return new NodeRules(cluster.node(1).build(), cluster.facts(), host.build(), NOW).explain();
  }

  @Test
  void garbageInTheHeapAndAnOlderPeerRaiseNoAlarm() {
    cluster.node(1).setVersion("0.10.0").setCertificateExpiryMillis(NOW + 300 * DAY);
    assertThat(codes(explain())).containsExactly("healthy");
  }

  @Test
  void unreachableNodeIsExplainedWithItsCost() {
    cluster.stop(1);
    cluster.raftGroup(0).setLeader(TestCluster.address(2));
    cluster.raftGroup(1).setLeader(TestCluster.address(2));
    assertThat(codes(explain())).containsExactly("unreachable");
    assertThat(explain().getFindings(0).getText()).endsWith("lose it if one more fails.");
    cluster.stop(2);
    assertThat(codes(explain())).containsExactly("unreachable", "no-leader");
    assertThat(explain().getFindings(1).getText())
        .contains("3 partitions cannot accept records", "1 of nodes 1 and 2");
  }

  @Test
  void listenerIsNotHealthyWhileTheMetadataHasNoLeader() {
    cluster.raftGroup(0).clearLeader().clearVoters().clearWished().addWished(2).addWished(3);
    assertThat(codes(explain())).containsExactly("no-leader");
  }

  @Test
  void replicasThatTrailAreReported() {
    cluster.replica(1, 1).setLagEntries(5_000);
    cluster.replica(2, 1).setLagEntries(90_000).getCopyingBuilder().setFromNodeId(2);
    cluster.replica(3, 1).setStall("it hangs");
    assertThat(codes(explain()))
        .containsExactly("replica-stalled", "copying-checkpoint", "replica-behind");
    assertThat(explain().getSummary())
        .isEqualTo("Node 1 makes no progress in Raft group 3: it hangs.");
  }

  @Test
  void aFailingObjectStoreIsAProblem() {
    cluster.node(1).setStoreFailure("HTTP 403");

    assertThat(codes(explain())).containsExactly("object-store");
    assertThat(explain().getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
  }

  @Test
  void scarceResourcesAreWarnings() {
    host.setRecentFsyncMillis(250).setHeapLiveBytes(GIB - 1);
    cluster.node(1).setDataBytesFree(3 * GIB).setCertificateExpiryMillis(NOW + 3 * DAY);
    cluster.node(2).setVersion("0.10.0");
    assertThat(codes(explain()))
        .containsExactly("slow-fsync", "disk-low", "heap-low", "certificate-expiry", "old-version");
    assertThat(explain().getSeverity()).isEqualTo(Severity.SEVERITY_WARNING);
    cluster.node(1).setCertificateExpiryMillis(NOW - 3 * DAY);
    assertThat(explain().getSummary()).isEqualTo("The certificate of node 1 expired 3 days ago.");
  }

  @Test
  void imbalanceIsNotReportedWhileANodeSettles() {
    cluster.raftGroup(2).setLeader(TestCluster.address(1));
    assertThat(codes(explain())).containsExactly("leadership-imbalance");
    cluster.node(2).setUptimeMillis(5_000);
    assertThat(codes(explain())).containsExactly("healthy");
  }

  @Test
  void drainedNodeSaysWhatIsLeft() {
    cluster.member(1).setDuty(NodeDuty.NODE_DUTY_DRAINED);
    assertThat(explain().getSummary())
        .isEqualTo("Node 1 is drained, and has 3 data Raft groups left.");
  }

  @Test
  void followerThatCannotCommitIsBehindWhateverItsLag() {
    cluster.raftGroup(2).putLaggingFollowers(1, "needs a checkpoint");
    assertThat(codes(explain())).containsExactly("replica-behind");
  }
}
