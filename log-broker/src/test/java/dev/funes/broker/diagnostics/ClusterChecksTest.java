package dev.funes.broker.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.Capacity;
import dev.funes.broker.metrics.NodeRegistry;
import dev.funes.broker.metrics.StartupCacheUse;
import dev.funes.proto.v1.Finding;
import dev.funes.proto.v1.FsyncProbe;
import dev.funes.proto.v1.HostReport;
import dev.funes.proto.v1.NodeChecks;
import dev.funes.proto.v1.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClusterChecksTest {
  private final TestCluster cluster = new TestCluster(3);
  private final List<HostReport.Builder> reports =
      Stream.generate(ClusterChecksTest::healthy).limit(3).toList();
  private final ClockOffset[] clocks = {
    ClockOffset.ZERO, new ClockOffset(2, 1), new ClockOffset(-1, 1)
  };

  private static HostReport.Builder healthy() {
    return HostReport.newBuilder()
        .setOpenFiles(200)
        .setOpenFilesMax(65_536)
        .setMappingsMax(65_530)
        .addFsyncs(
            FsyncProbe.newBuilder().setFileSystem("ext4").setMedianMillis(1).setMaxMillis(90));
  }

  /** Returns the checks that are not ok, as in "2 clock WARNING". */
  private List<String> alarms() {
    List<ClusterChecks.Probed> probes =
        IntStream.rangeClosed(1, 3)
            .mapToObj(
                id -> new ClusterChecks.Probed(id, reports.get(id - 1).build(), clocks[id - 1]))
            .toList();
    List<String> alarms = new ArrayList<>();
    for (NodeChecks node :
        new ClusterChecks(cluster.facts().nodes(), cluster.facts().raftGroups(), probes)
            .check()
            .getNodesList()) {
      for (Finding check : node.getChecksList()) {
        if (check.getSeverity() != Severity.SEVERITY_OK) {
          assertThat(check.getAdvice()).as(check.getText()).isNotEmpty();
          alarms.add(
              node.getAddress().getNodeId()
                  + " "
                  + check.getCode()
                  + " "
                  + check.getSeverity().name().replace("SEVERITY_", ""));
        }
      }
    }
    return alarms;
  }

  @Test
  void aCapacityWarnsFromEightyPercent() {
    var registry = NodeRegistry.create();
    AtomicLong used = new AtomicLong(39_999);
    Capacity.TRANSACTIONAL_IDS.register(registry, 50_000, used::get);
    reports.get(0).addAllCapacity(CapacityRules.check(registry));
    used.incrementAndGet();
    reports.get(1).addAllCapacity(CapacityRules.check(registry));

    assertThat(alarms()).containsExactly("2 capacity WARNING");
    assertThat(reports.get(1).getCapacity(0).getText())
        .isEqualTo("40,000 of 50,000 transactional ids in one Raft group are in use.");
  }

  @Test
  void onlyANodeThatReportsAnUnusedStartupCacheGetsAWarning() {
    reports.get(0).setStartupCache(HostRules.startupCache(StartupCacheUse.USED).orElseThrow());
    reports.get(1).setStartupCache(HostRules.startupCache(StartupCacheUse.REJECTED).orElseThrow());

    assertThat(alarms()).containsExactly("2 startup-cache WARNING");
    assertThat(HostRules.startupCache(StartupCacheUse.ofThisProcess())).isEmpty();
  }

  @Test
  void healthyNodesRaiseNoAlarm() {
    assertThat(alarms()).isEmpty();
  }

  @Test
  void offsetIsMeasuredFromTheMiddleOfTheRoundTrip() {
    assertThat(ClockOffset.of(1_000_000, 8_000, 1_104_000)).isEqualTo(new ClockOffset(100, 4));
  }

  @Test
  void wrongClockOfTheAskingNodeIsBlamedOnIt() {
    clocks[1] = new ClockOffset(-60_000, 1);
    clocks[2] = new ClockOffset(-60_002, 1);
    assertThat(alarms()).containsExactly("1 clock PROBLEM");
  }

  @Test
  void slowRoundTripIsNotMistakenForSkew() {
    clocks[1] = new ClockOffset(900, 800);
    assertThat(alarms()).isEmpty();
    clocks[1] = new ClockOffset(900, 5);
    assertThat(alarms()).containsExactly("2 clock WARNING");
  }

  @Test
  void disksAreEvaluatedByLatencyKindAndSpace() {
    reports.get(0).getFsyncsBuilder(0).setMedianMillis(40);
    reports.get(1).getFsyncsBuilder(0).setFileSystem("tmpfs");
    reports.get(2).getFsyncsBuilder(0).setFailure("permission denied");
    cluster.node(1).setDiskShort(true);
    cluster.node(2).setDataBytesFree(TestCluster.GIB + 1);
    assertThat(alarms())
        .containsExactly(
            "1 fsync WARNING",
            "1 disk PROBLEM",
            "2 fsync WARNING",
            "2 disk WARNING",
            "3 fsync PROBLEM");
  }

  @Test
  void limitsAreComparedWithThePartitionCount() {
    reports.get(0).setPartitionCount(60_000);
    reports.get(1).setOpenFiles(65_000);
    assertThat(alarms())
        .containsExactly("1 open-files WARNING", "1 mappings WARNING", "2 open-files PROBLEM");
  }

  @Test
  void blockedPortIsReportedOnTheNodeThatHasIt() {
    reports
        .get(0)
        .addPeerPortsBuilder()
        .setNodeId(3)
        .setName("raft-port")
        .setFailure("no response");
    reports.get(1).addPeerPortsBuilder().setNodeId(3).setName("raft-port");
    assertThat(alarms()).containsExactly("3 peer-ports PROBLEM");
  }

  @Test
  void olderReleaseIsReportedAlsoWithTheSameVersionNumber() {
    cluster.node(1).setSupportedFeatureLevel(2);
    cluster.node(2).setSupportedFeatureLevel(1);
    cluster.node(3).setSupportedFeatureLevel(2);
    assertThat(alarms()).containsExactly("2 version WARNING");
  }
}
