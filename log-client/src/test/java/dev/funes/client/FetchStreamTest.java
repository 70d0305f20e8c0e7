package dev.funes.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.LogServiceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FetchStreamTest {
  private static final TopicPartition P0 = new TopicPartition("orders", 0);

  private FakeCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = FakeCluster.start(1).topic("orders", 1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void canBeAskedForMoreAndCancelledAfterTheNetworkThreadsHaveEnded() throws Exception {
    ClientConfig config = cluster.config().build();
    try (Producer producer = Producer.open(config)) {
      producer
          .send(new ProducerRecord("orders", 0, null, "a".getBytes(UTF_8), List.of(), 1))
          .get(20, TimeUnit.SECONDS);
    }
    ServerAddress address = cluster.nodes.getFirst().address();
    Responses responses = new Responses();
    NodeConnections connections = new NodeConnections(config.servers(), System::nanoTime);
    FetchStream stream;
    try (Admin admin = Admin.over(connections, config)) {
      ReadPositions positions = new ReadPositions(admin, null);
      positions.assign(List.of(P0));
      positions.of(P0).moveTo(0);
      stream =
          FetchStream.open(
              address,
              connections.channel(address),
              List.of(P0),
              positions.request(List.of(P0), config),
              1,
              System.nanoTime(),
              responses);
      assertThat(responses.first.await(20, TimeUnit.SECONDS)).isTrue();
    } finally {
      connections.close();
    }
    assertThat(connections.timer().awaitTermination(20, TimeUnit.SECONDS)).isTrue();

    stream.requestOne();
    stream.cancel();
  }

  /** gRPC ends a call only after it has released the buffers of its responses. */
  @Test
  void cancellingEndsACallWithUnreadResponsesAfterItsConnectionHasClosed() throws Exception {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new TwoResponses())
            .build()
            .start();
    ServerAddress address = new ServerAddress("127.0.0.1", server.getPort());
    Responses responses = new Responses();
    try (NodeConnections connections = new NodeConnections(List.of(address), System::nanoTime)) {
      ManagedChannel channel = connections.channel(address);
      FetchStream stream =
          FetchStream.open(
              address,
              channel,
              List.of(P0),
              FetchRequest.getDefaultInstance(),
              1,
              System.nanoTime(),
              responses);
      assertThat(responses.first.await(20, TimeUnit.SECONDS)).isTrue();
      assertThat(channel.shutdown().awaitTermination(20, TimeUnit.SECONDS)).isTrue();
      assertThat(responses.end.getCount()).isOne();

      stream.cancel();

      assertThat(responses.end.await(20, TimeUnit.SECONDS)).isTrue();
    } finally {
      server.shutdownNow();
    }
  }

  private static final class TwoResponses extends LogServiceGrpc.LogServiceImplBase {
    @Override
    public void fetch(FetchRequest request, StreamObserver<FetchResponse> responses) {
      responses.onNext(FetchResponse.newBuilder().setPartition(1).build());
      responses.onNext(FetchResponse.newBuilder().setPartition(2).build());
      responses.onCompleted();
    }
  }

  private static final class Responses implements FetchStream.Events {
    final CountDownLatch first = new CountDownLatch(1);
    final CountDownLatch end = new CountDownLatch(1);

    @Override
    public void responded(FetchStream stream, FetchResponse response) {
      first.countDown();
    }

    @Override
    public void completed(FetchStream stream) {
      end.countDown();
    }

    @Override
    public void failed(FetchStream stream, CallFailure failure) {
      end.countDown();
    }
  }
}
