package dev.funes.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.server.testing.FunesCluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class ForwardedPartsTest {
  private static final int MIB = 1 << 20;

  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(2).withReplicationFactor(1);

  @Test
  void aNodeWithoutTheReplicaJoinsThePartsForAClientThatAcceptsNone() throws Exception {
    List<Integer> sizes = List.of(3 * MIB, 5 * MIB, 1, 3 * MIB);
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    try (Admin admin = Admin.open(config);
        Producer producer = Producer.open(config)) {
      admin.createTopic("large", 1, TopicSettings.DEFAULTS);
      for (int size : sizes) {
        producer.send(ProducerRecord.of("large", null, new byte[size])).get();
      }
    }
    FetchRequest request =
        FetchRequest.newBuilder()
            .addPartitions(FetchPartition.newBuilder().setTopic("large"))
            .setFormat(FetchFormat.FETCH_FORMAT_RECORDS)
            .build();

    for (int node = 1; node <= 2; node++) {
      ManagedChannel channel =
          NettyChannelBuilder.forTarget(CLUSTER.address(node)).usePlaintext().build();
      try {
        List<Integer> read = new ArrayList<>();
        LogServiceGrpc.newBlockingStub(channel)
            .withMaxInboundMessageSize(16 * MIB)
            .withDeadlineAfter(Duration.ofMinutes(1))
            .fetch(request)
            .forEachRemaining(each ->
                each.getRecords()
                    .getRecordsList()
                    .forEach(record -> read.add(record.getValue().size())));
        assertThat(read).isEqualTo(sizes);
      } finally {
        channel.shutdownNow();
      }
    }
  }
}
