package dev.funes.server.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.LogPosition;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.record.Murmur2;
import dev.funes.server.testing.FunesCluster;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A gRPC write of keyed records without a partition goes where the other clients put the key. */
@Timeout(60)
@Tag("cluster")
class KeyRoutingTest {
  private static final int PARTITIONS = 8;

  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(1);

  @Test
  void theKeySelectsThePartitionUnlessOneIsNamed() throws Exception {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget(CLUSTER.address(1)).usePlaintext().build();
    try (Admin admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build())) {
      admin.createTopic("t", PARTITIONS, TopicSettings.DEFAULTS);
      var call = LogServiceGrpc.newBlockingV2Stub(channel).produce();
      int selected = Murmur2.partition("a".getBytes(UTF_8), PARTITIONS);

      call.write(request("a", "b", "c").build());
      assertThat(call.read().getError().getField()).isEqualTo("partition");
      call.write(request("a").setTopic("absent").build());
      assertThat(call.read().getError().getCode()).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
      call.write(request("a", "a").build());
      assertThat(call.read().getAppended().getPartition()).isEqualTo(selected).isPositive();
      call.write(request("a").setPartition(0).build());
      assertThat(call.read().hasAppended()).isTrue();

      assertThat(admin.cut(List.of("t"), new LogPosition.End()).offsets())
          .containsEntry(new TopicPartition("t", selected), 2L)
          .containsEntry(new TopicPartition("t", 0), 1L);
    } finally {
      channel.shutdownNow();
    }
  }

  private static ProduceRequest.Builder request(String... keys) {
    ProduceRequest.Builder request = ProduceRequest.newBuilder().setTopic("t");
    for (String key : keys) {
      request.getRecordsBuilder().addRecordsBuilder().setKey(ByteString.copyFromUtf8(key));
    }
    return request;
  }
}
