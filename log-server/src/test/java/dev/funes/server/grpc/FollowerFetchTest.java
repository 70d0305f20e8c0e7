package dev.funes.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.server.testing.FunesCluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every replica serves fetches, and reports whether it is a follower. */
@Tag("cluster")
class FollowerFetchTest {
  @RegisterExtension final FunesCluster cluster = FunesCluster.ofNodes(3);

  private final List<ManagedChannel> channels = new ArrayList<>();

  @BeforeEach
  void connect() {
    for (int id = 1; id <= 3; id++) {
      channels.add(NettyChannelBuilder.forTarget(cluster.address(id)).usePlaintext().build());
    }
  }

  @AfterEach
  void disconnect() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void onlyFollowersSetTheFollowerFlag() throws InterruptedException {
    TestTopics.create(channels.getFirst(), "t", 1);
    try (ProduceCalls produce = new ProduceCalls(channels.getFirst())) {
      ProduceResponse response = produce.ask(ProduceCalls.plain("t", 0, "hello"));
      assertThat(response.hasAppended()).as("%s", response).isTrue();
    }

    // Just after the start leaders may still move.
    Awaitility.await()
        .atMost(60, TimeUnit.SECONDS)
        .untilAsserted(() ->
            assertThat(channels)
                .extracting(each -> first(each).getFromFollower())
                .containsExactlyInAnyOrder(true, true, false));
  }

  private static FetchResponse first(ManagedChannel channel) {
    FetchRequest request =
        FetchRequest.newBuilder().addPartitions(FetchPartition.newBuilder().setTopic("t")).build();
    FetchResponse response =
        LogServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(20, TimeUnit.SECONDS)
            .fetch(request)
            .next();
    assertThat(response.hasBatches()).as("%s", response).isTrue();
    return response;
  }
}
