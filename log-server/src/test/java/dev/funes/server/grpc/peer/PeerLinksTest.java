package dev.funes.server.grpc.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.cluster.NodeEndpoint;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.UnreachableNodes;
import dev.funes.concurrent.ResourceClosedException;
import dev.funes.proto.v1.DiskStateRequest;
import dev.funes.proto.v1.DiskStateResponse;
import dev.funes.server.grpc.transport.PeerChannels;
import dev.funes.server.grpc.transport.PeerDialer;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
class PeerLinksTest {
  private static final NodeId NODE = new NodeId(1);

  @RegisterExtension static final FunesCluster cluster = FunesCluster.ofNodes(1);

  private final UnreachableNodes unreachable = new UnreachableNodes();

  @Test
  void aCallInFlightEndsWithAnUnknownOutcomeWhenItsNodeBecomesUnreachable() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        GrpcPeerClient peers =
            client(
                new Placement(
                    "c",
                    List.of(new NodeEndpoint(NODE, "127.0.0.1", silent.getLocalPort(), 1)),
                    1,
                    1))) {
      CompletableFuture<?> call = call(peers);
      unreachable.add(NODE);
      assertThat(errorOf(call)).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
    }
  }

  @Test
  void callsAreNotSentUntilTheNodeIsReachableAgain() {
    try (GrpcPeerClient peers = client(placement())) {
      assertThat(call(peers).join().getFreeBytes()).isPositive();
      unreachable.add(NODE);
      assertThat(errorOf(call(peers))).isEqualTo(ErrorCode.UNAVAILABLE);
      unreachable.remove(NODE);
      assertThat(call(peers).join().getFreeBytes()).isPositive();
    }
  }

  @Test
  void theFirstCallAfterANodeHasStartedSucceeds() {
    try (GrpcPeerClient peers = client(placement())) {
      cluster.stop(1);
      assertThat(errorOf(call(peers))).isEqualTo(ErrorCode.UNKNOWN_OUTCOME);
      cluster.restart(1);
      assertThat(call(peers).join().getFreeBytes()).isPositive();
    }
  }

  @Test
  void aNodeReportsWhetherItReachesAllTargets() {
    NodeEndpoint asked = placement().node(NODE);
    try (RaftGroupPeers peers = new RaftGroupPeers(PeerDialer.PLAINTEXT)) {
      await()
          .ignoreExceptions()
          .until(() -> peers.reaches(asked, Set.of(NODE)).join().allReached());
      assertThat(peers.reaches(asked, Set.of(NODE, new NodeId(9))).join().allReached()).isFalse();
    }
  }

  @Test
  void aTaskThatProbesDuringAShutdownHasNotFailed() {
    RaftGroupPeers peers = new RaftGroupPeers(PeerDialer.PLAINTEXT);
    peers.close();

    assertThatThrownBy(() -> peers.reaches(placement().node(NODE), Set.of()).join())
        .isInstanceOf(ResourceClosedException.class);
  }

  private GrpcPeerClient client(Placement placement) {
    return new GrpcPeerClient(new PeerChannels(() -> placement, PeerDialer.PLAINTEXT, unreachable));
  }

  private static Placement placement() {
    return cluster.node(1).replica().placement();
  }

  private static CompletableFuture<DiskStateResponse> call(GrpcPeerClient peers) {
    return peers.call(
        NODE,
        DiskStateRequest.getDefaultInstance(),
        DiskStateResponse.class,
        600_000,
        BrokerErrors::unknownOutcome);
  }

  private static ErrorCode errorOf(CompletableFuture<?> call) {
    await().until(call::isDone);
    return BrokerErrors.from(call.exceptionNow()).code();
  }
}
