package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import io.grpc.StatusRuntimeException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The system of a frozen node accepts connections and data, but the node never responds. */
@Tag("slow")
@Timeout(40)
class FrozenNodeTest {
  private static final Duration NEVER = Duration.ofMinutes(10);

  @Test
  void producerResendsToTheNewLeaderBeforeItsRequestTimesOut() throws Exception {
    try (FakeCluster cluster = FakeCluster.start(3).topic("orders", 1);
        Producer producer = open(cluster.config())) {
      cluster.faults = request -> Fault.WRITTEN_SILENCE;
      CompletableFuture<RecordPosition> sent = send(producer);
      await().until(() -> cluster.existing("orders", 0).records().size() == 1);

      // A slow leader keeps its request.
      await()
          .during(Duration.ofSeconds(3))
          .until(() -> cluster.leader().produceRequests.get() == 1);
      cluster.faults = request -> Fault.NONE;
      cluster.moveLeader();

      assertThat(sent.get(20, TimeUnit.SECONDS).offset()).isZero();
      assertThat(cluster.existing("orders", 0).records()).hasSize(1);
    }
  }

  @Test
  void producerLeavesALeaderThatFrozeBeforeItConnected() throws Exception {
    try (FakeCluster cluster = FakeCluster.start(3).topic("orders", 1)) {
      cluster.leader().stopped();
      try (ServerSocket frozen = listen(cluster.leader().address().port());
          Producer producer =
              open(cluster.config().servers(cluster.nodes.get(2).address().toString()))) {
        CompletableFuture<RecordPosition> sent = send(producer);
        try (Socket connection = frozen.accept()) {
          assertThat(connection.getInputStream().read()).isPositive();
          cluster.moveLeader();

          assertThat(sent.get(20, TimeUnit.SECONDS).offset()).isZero();
        }
      }
    }
  }

  @Test
  void streamWithoutADeadlineFailsIfItsConnectionIsNeverEstablished() throws Exception {
    try (ServerSocket frozen = listen(0)) {
      ServerAddress address =
          new ServerAddress(frozen.getInetAddress().getHostAddress(), frozen.getLocalPort());
      try (NodeConnections connections = new NodeConnections(List.of(address), System::nanoTime)) {
        var responses =
            LogServiceGrpc.newBlockingStub(connections.channel(address))
                .fetch(FetchRequest.getDefaultInstance());

        assertThatExceptionOfType(StatusRuntimeException.class)
            .isThrownBy(responses::hasNext)
            .withMessage("UNAVAILABLE: the node did not complete the connection within 10 s");
      }
    }
  }

  private static ServerSocket listen(int port) throws Exception {
    return new ServerSocket(port, 10, InetAddress.getLoopbackAddress());
  }

  private static Producer open(ClientConfig.Builder config) {
    return Producer.open(config.requestTimeout(NEVER).deliveryTimeout(NEVER).build());
  }

  private static CompletableFuture<RecordPosition> send(Producer producer) {
    return producer.send(
        new ProducerRecord("orders", 0, null, new byte[1], List.of(), ProducerRecord.NOW));
  }
}
