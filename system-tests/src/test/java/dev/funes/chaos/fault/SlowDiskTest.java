package dev.funes.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.ConnectionFactory;
import dev.funes.client.Admin;
import dev.funes.client.ClusterDescription;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SlowDiskTest {
  private static final Duration WAIT = Duration.ofMinutes(2);

  @TempDir Path directory;

  @Test
  void aSlowNodeIsNamedAndLosesItsLeadershipsAndClientsUntilItRecovers() throws Exception {
    LibcShim shim = Shims.buildOrSkip(directory);
    try (RealNodes nodes = RealNodes.withListeners(3, directory, "kafka", "amqp")) {
      start(nodes, shim);
      try (Admin admin = Admin.open(nodes.clients().build())) {
        admin.createTopic("events", 3, TopicSettings.DEFAULTS);
        try (AckedLoad load =
            AckedLoad.start(nodes.clients().deliveryTimeout(WAIT).build(), "events", 100)) {
          load.awaitMore(100);
          shim.rules(ShimRule.delay("syncs", 2_000, "*"));

          await()
              .atMost(WAIT)
              .untilAsserted(() -> {
                ClusterDescription cluster = admin.describeCluster();
                assertThat(cluster.problems())
                    .anyMatch(each -> each.startsWith("node 2 is slow: an fsync"));
                assertThat(cluster.raftGroups())
                    .allSatisfy(each ->
                        assertThat(each.leader()).isNotNull().matches(at -> at.nodeId() != 2));
              });
          load.awaitMore(100);
          String[] address = nodes.addresses("kafka").get(1).split(":", -1);
          try (Socket client = new Socket(address[0], Integer.parseInt(address[1]))) {
            client.setSoTimeout(30_000);
            assertThat(client.getInputStream().read()).isEqualTo(-1);
          }

          Address[] amqp = Address.parseAddresses(String.join(",", nodes.addresses("amqp")));
          ConnectionFactory factory = new ConnectionFactory();
          factory.setHost(amqp[1].getHost());
          factory.setPort(amqp[1].getPort());
          assertThatThrownBy(factory::newConnection)
              .as("a login at the slow node")
              .isInstanceOf(IOException.class);

          shim.clear();
          load.assertAllIsThere();
          nodes.awaitHealthy();
        }
      }
    }
  }

  @Test
  void aFetchOnANodeWhoseDiskHangsGetsNewRecordsFromAnother() throws Exception {
    LibcShim shim = Shims.buildOrSkip(directory);
    try (RealNodes nodes = RealNodes.of(3, directory, "raft-groups: 1\n")) {
      start(nodes, shim);
      ManagedChannel channel =
          ManagedChannelBuilder.forTarget(nodes.servers().split(",", -1)[1]).usePlaintext().build();
      try (Admin admin = Admin.open(nodes.clients().build());
          Producer producer = Producer.open(nodes.clients().deliveryTimeout(WAIT).build())) {
        admin.createTopic("events", 1, TopicSettings.DEFAULTS);
        var record =
            new ProducerRecord("events", 0, null, new byte[1], List.of(), ProducerRecord.NOW);
        producer.send(record).get();
        var fetched =
            LogServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(WAIT)
                .fetch(
                    FetchRequest.newBuilder()
                        .setFollow(true)
                        .setFormat(FetchFormat.FETCH_FORMAT_RECORDS)
                        .addPartitions(FetchPartition.newBuilder().setTopic("events"))
                        .build());
        assertThat(fetched.next().getRecords().getRecords(0).getOffset()).isZero();

        shim.rules(ShimRule.delay("syncs", 600_000, "*"));
        producer.send(record).get();

        assertThat(fetched.next().getRecords().getRecords(0).getOffset()).isOne();
      } finally {
        channel.shutdownNow();
        nodes.kill(2);
      }
    }
  }

  private static void start(RealNodes nodes, LibcShim ofNode2) throws IOException {
    for (int id = 1; id <= 3; id++) {
      nodes.start(id, id == 2 ? ofNode2.environment() : Map.of());
    }
    nodes.awaitHealthy();
  }
}
