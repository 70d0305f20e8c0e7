package dev.funes.server.storage;

import static dev.funes.server.grpc.RawTransactions.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.ClusterDescription;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import dev.funes.client.NodeDescription;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.log.LogSettings;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.command.Command.Append;
import dev.funes.replication.command.Outcome;
import dev.funes.server.grpc.RawTransactions;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes whose reserve is larger than any disk. */
@Tag("cluster")
class DiskReserveRejectionTest {
  private static final long RESERVE_BYTES = 1L << 60;

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(3).with(ReplicaLimits.DEFAULTS.withDiskReserve(RESERVE_BYTES));

  @Test
  void rejectsTopicsWithTheReasonAndReportsUnhealthy() {
    ClientConfig config =
        ClientConfig.builder()
            .servers(CLUSTER.addresses())
            .requestTimeout(Duration.ofSeconds(8)) // The first request to cold nodes is slow.
            .build();
    try (Admin admin = Admin.open(config)) {
      FunesException rejected =
          catchThrowableOfType(
              FunesException.class, () -> admin.createTopic("events", 1, TopicSettings.DEFAULTS));

      assertThat(rejected.code()).isEqualTo(ErrorCode.DISK_FULL);
      assertThat(rejected)
          .hasMessageContaining("disk-reserve-bytes")
          .hasMessageContaining("nothing was written");
      ClusterDescription cluster = admin.describeCluster();
      assertThat(cluster.healthy()).isFalse();
      assertThat(cluster.nodes())
          .allMatch(NodeDescription::diskShort)
          .allMatch(node -> node.diskReserveBytes() == RESERVE_BYTES);
      assertThat(cluster.problems())
          .filteredOn(problem -> problem.contains("free disk space"))
          .hasSize(3);
    }
  }

  @Test
  void anOpenTransactionCanStillCommit() {
    ManagedChannel channel =
        Grpc.newChannelBuilder(CLUSTER.address(1), InsecureChannelCredentials.create()).build();
    try {
      RawTransactions transactions = new RawTransactions(channel);
      PartitionId partition = createDespiteTheReserve("earlier");
      ProducerEpoch producer = transactions.init("app");
      patiently()
          .untilAsserted(() -> {
            // The rejected batch opens the slot.
            assertThatThrownBy(() -> transactions.write("app", producer, "earlier", 0, "rejected"))
                .hasMessageStartingWith("DISK_FULL");
            assertThat(appendDespiteTheReserve(partition, producer, "stored")).isTrue();
          });
      transactions.stage("app", producer, "readers", "earlier", 0);
      assertThat(transactions.read("earlier", 0)).isEmpty();

      transactions.end("app", producer, true);

      patiently()
          .untilAsserted(() -> {
            assertThat(transactions.read("earlier", 0)).containsExactly("stored");
            assertThat(transactions.committedOffsets("readers")).containsExactly(0L);
          });
    } finally {
      channel.shutdownNow();
    }
  }

  private static PartitionId createDespiteTheReserve(String name) {
    Topic topic =
        patiently()
            .until(
                () -> {
                  CLUSTER
                      .nodes()
                      .forEach(node ->
                          node.replica()
                              .metadata()
                              .createTopic(name, 1, LogSettings.DEFAULTS)
                              .join());
                  return CLUSTER.node(1).replica().view().topic(name);
                },
                Objects::nonNull);
    return Objects.requireNonNull(topic).partition(0);
  }

  /** Simulates a batch that was written before the disk filled up. */
  private static boolean appendDespiteTheReserve(
      PartitionId partition, ProducerEpoch producer, String value) {
    Append append =
        new Append(partition, RawTransactions.batch("app", producer, value), Append.ANY_OFFSET);
    return CLUSTER.nodes().stream()
        .map(node -> node.replica().dataGroup(node.replica().placement().raftGroupOf(partition)))
        .anyMatch(group ->
            group != null && group.append(append, false).join() instanceof Outcome.Appended);
  }
}
