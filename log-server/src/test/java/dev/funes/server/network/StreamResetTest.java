package dev.funes.server.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.Admin;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Subscription;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.proto.RotatingChannel;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.server.TestClients;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes limit the stream resets of a connection, and our own client stays below that limit. */
@Tag("cluster")
class StreamResetTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(2).withReplicationFactor(1);

  private static final int CANCELS = 2 * RotatingChannel.RESETS_MAX + 10;
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  // The node without a replica of the partition: it proxies every fetch to the other one.
  private static String proxy = "";

  @BeforeAll
  static void fill() {
    try (Admin admin = Admin.open(TestClients.config(CLUSTER.addresses()))) {
      admin.createTopic("orders", 1, TopicSettings.DEFAULTS);
      int replica =
          admin.describeTopic("orders").partitions().getFirst().replicas().getFirst().nodeId();
      proxy = CLUSTER.address(replica == 1 ? 2 : 1);
    }
    TestClients.produce(CLUSTER.addresses(), "orders", 0, List.of("a", "b"));
  }

  @Test
  void aMemberSurvivesMoreSeeksThanTheLimit() {
    try (Consumer consumer = Consumer.open(TestClients.config(CLUSTER.addresses()), "retrying")) {
      consumer.subscribe(Subscription.to("orders"));
      assertThat(consumer.poll(Duration.ofSeconds(30))).isNotEmpty();
      String memberId = consumer.memberId();

      for (int i = 0; i < CANCELS; i++) {
        consumer.seek(PARTITION, 1);
        assertThat(consumer.poll(Duration.ofSeconds(30)))
            .extracting(ConsumedRecord::offset)
            .containsExactly(1L);
      }

      consumer.commit();
      assertThat(consumer.memberId()).isEqualTo(memberId);
    }
  }

  @Test
  void aNodeClosesAConnectionThatResetsTooManyStreams() {
    ManagedChannel channel = connect();
    try {
      Iterator<FetchResponse> bystander = follow(channel);

      assertThatThrownBy(
              () -> {
                cancelFetches(channel);
                bystander.next();
              })
          .hasMessageContaining("too_many_rststreams");
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aRotatingChannelKeepsProxiedCallsOpenAndClosesUnusedConnections() {
    List<ManagedChannel> connections = new CopyOnWriteArrayList<>();
    ManagedChannel channel =
        new RotatingChannel(() -> {
          connections.add(connect());
          return connections.getLast();
        });
    try {
      Iterator<FetchResponse> bystander = follow(channel);

      cancelFetches(channel);

      assertThat(connections)
          .extracting(ManagedChannel::isShutdown)
          .containsExactly(false, true, false);
      channel.shutdownNow();
      assertThatThrownBy(bystander::next).hasMessageContaining("shutdownNow");
    } finally {
      channel.shutdownNow();
    }
  }

  private static ManagedChannel connect() {
    return NettyChannelBuilder.forTarget(proxy).usePlaintext().build();
  }

  /** Opens a fetch that has delivered the last record and waits for more. */
  private static Iterator<FetchResponse> follow(Channel channel) {
    Iterator<FetchResponse> responses =
        LogServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(Duration.ofMinutes(1))
            .fetch(
                FetchRequest.newBuilder()
                    .setFollow(true)
                    .addPartitions(FetchPartition.newBuilder().setTopic("orders").setOffset(1))
                    .build());
    assertThat(responses.next().hasBatches()).isTrue();
    return responses;
  }

  private static void cancelFetches(Channel channel) {
    for (int i = 0; i < CANCELS; i++) {
      try (Context.CancellableContext context = Context.current().withCancellation()) {
        context.run(() -> {
          Iterator<FetchResponse> responses = follow(channel);
          context.cancel(null);
          assertThatThrownBy(responses::next).hasMessageContaining("CANCELLED");
        });
      }
    }
  }
}
