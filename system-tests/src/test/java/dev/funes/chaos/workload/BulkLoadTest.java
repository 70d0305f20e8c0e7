package dev.funes.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.chaos.check.CheckReport;
import dev.funes.chaos.history.History;
import dev.funes.chaos.history.RunClock;
import dev.funes.chaos.history.RunInfo;
import dev.funes.chaos.history.RunInfo.TopicPlan;
import dev.funes.client.NodeAddress;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.record.RecordBatch;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class BulkLoadTest {
  private static final String TOPIC = "bulk";
  private static final WorkloadSettings SETTINGS =
      new WorkloadSettings(
          List.of(TopicPlan.of(TOPIC, 1, 2 << 20)),
          1,
          1,
          50,
          256,
          new BulkLoad(TOPIC, 1 << 20, 768 << 10),
          1,
          1,
          true,
          Duration.ofMinutes(2),
          KafkaLoad.NONE);

  @RegisterExtension static final FunesCluster cluster = FunesCluster.ofNodes(3);

  @TempDir Path dir;

  @Test
  void storesLargeBatchesAmongSmallOnesAndPassesAllChecks() throws IOException {
    List<NodeAddress> nodes = Runs.nodes(cluster);
    RunInfo info = Runs.info(SETTINGS, 11);
    RunClock clock = RunClock.started();
    History.begin(dir, info);
    try (Workload workload = Workload.start(nodes, SETTINGS, info, dir, clock)) {
      await()
          .atMost(Duration.ofSeconds(90))
          .pollInterval(Duration.ofMillis(500))
          .untilAsserted(() -> {
            assertThat(workload.delivered()).isGreaterThan(200);
            assertThat(batchSizes(nodes.getFirst()))
                .anyMatch(bytes -> bytes < 4_096)
                .filteredOn(bytes -> bytes >= BulkLoad.BATCH_BYTES_MIN)
                .hasSizeGreaterThan(5);
          });
    }
    assertThat(Quiescence.await(nodes, ClientAccess.PLAINTEXT, 60)).isEmpty();
    FinalReads.fromNodes(nodes, ClientAccess.PLAINTEXT, Duration.ofMinutes(1), info, dir, clock);

    CheckReport report = Runs.check(History.load(dir));

    assertThat(report.isGreen()).as(report.text()).isTrue();
    assertThat(info.idempotent()).contains(SETTINGS.bulkProducer());
  }

  private static List<Integer> batchSizes(NodeAddress node) {
    FetchRequest request =
        FetchRequest.newBuilder()
            .addPartitions(FetchPartition.newBuilder().setTopic(TOPIC).setPartition(0).setOffset(0))
            .build();
    List<Integer> sizes = new ArrayList<>();
    try (RawChannels channels = new RawChannels(ClientAccess.PLAINTEXT.nodeChannel())) {
      LogServiceGrpc.newBlockingStub(channels.to(node))
          .fetch(request)
          .forEachRemaining(response ->
              RecordBatch.split(response.getBatches().asReadOnlyByteBuffer())
                  .forEach(batch -> sizes.add(batch.sizeBytes())));
    }
    return sizes;
  }
}
