package dev.funes.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.CommittedOffset;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.DescribeReplicaRequest;
import dev.funes.proto.v1.RaftGroupServiceGrpc;
import dev.funes.raft.storage.RaftGroupDirectory;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node leads a data Raft group after it has lost its metadata. */
@Timeout(240)
@Tag("slow")
class LostMetadataTest {
  private static final String GROUP = "billing";
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  @RegisterExtension
  final FunesCluster cluster = FunesCluster.ofNodes(3).withElectionMillis(600, 1_200);

  @Test
  void doesNotReportCommittedOffsetsAsMissing() throws Exception {
    TopicPartition partition = new TopicPartition("orders", 0);
    try (Admin admin = Admin.open(TestClients.config(cluster.addresses()))) {
      admin.createTopic("orders", 1, TopicSettings.DEFAULTS);
      TestClients.produce(cluster.addresses(), "orders", 0, List.of("a", "b", "c"));
      admin.commitOffsets(GROUP, List.of(CommittedOffset.of(partition, 1)));
      cluster.kill(2); // Node 2 falls behind, so of nodes 1 and 2 only node 1 can be elected.
      admin.commitOffsets(GROUP, List.of(CommittedOffset.of(partition, 2)));
    }
    RaftGroupId raftGroup = cluster.node(1).replica().placement().raftGroupOfConsumerGroup(GROUP);
    Path data = cluster.node(1).config().data();
    cluster.kill(3);
    cluster.kill(1);
    Files.write(
        RaftGroupDirectory.of(data.resolve("raft"), "test", RaftGroupId.METADATA)
            .path()
            .resolve("current/raft-meta"),
        new byte[] {7});

    cluster.restart(1);
    cluster.restart(2);

    await().atMost(WAIT_MAX).until(() -> leads(1, raftGroup));
    assertThat(cluster.node(1).replica().view().topics()).isEmpty();
    Duration soon = Duration.ofSeconds(3);
    try (Admin admin =
        Admin.open(
            TestClients.config(cluster.address(1)).toBuilder().requestTimeout(soon).build())) {
      assertThatThrownBy(() -> admin.committedOffsets(GROUP))
          .isInstanceOfSatisfying(
              FunesException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
      assertNotEligibleForLeadershipTransfer(raftGroup);

      cluster.restart(3);

      await()
          .atMost(WAIT_MAX)
          .ignoreExceptionsInstanceOf(FunesException.class)
          .untilAsserted(() ->
              assertThat(admin.committedOffsets(GROUP))
                  .extracting(CommittedOffset::offset)
                  .containsExactly(2L));
    }
  }

  private boolean leads(int node, RaftGroupId raftGroup) {
    var data = cluster.node(node).replica().dataGroup(raftGroup);
    return data != null && data.leads();
  }

  private void assertNotEligibleForLeadershipTransfer(RaftGroupId raftGroup) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(cluster.address(1)).usePlaintext().build();
    try {
      DescribeReplicaRequest request =
          DescribeReplicaRequest.newBuilder().setRaftGroup(raftGroup.value()).build();
      assertThatThrownBy(
              () -> RaftGroupServiceGrpc.newBlockingStub(channel).describeReplica(request))
          .isInstanceOf(StatusRuntimeException.class)
          .hasMessageContaining("does not have the cluster metadata yet");
    } finally {
      channel.shutdownNow();
    }
  }
}
