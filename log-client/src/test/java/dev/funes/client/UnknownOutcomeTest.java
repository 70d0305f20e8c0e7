package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.rpc.Code;
import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DrainNodeRequest;
import dev.funes.proto.v1.DrainNodeResponse;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

class UnknownOutcomeTest {
  /** Receives a request and loses the response. */
  private static final class LossyNode extends ClusterServiceGrpc.ClusterServiceImplBase {
    @Override
    public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> responses) {
      responses.onError(Status.UNAVAILABLE.withDescription("connection reset").asException());
    }
  }

  /**
   * Responds to every request for node 0. For another node, it rejects the first and ignores the
   * rest.
   */
  private static final class FadingNode extends ClusterServiceGrpc.ClusterServiceImplBase {
    private final Set<Integer> rejected = ConcurrentHashMap.newKeySet();

    @Override
    public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> responses) {
      if (request.getNodeId() == 0) {
        responses.onNext(DrainNodeResponse.getDefaultInstance());
        responses.onCompleted();
      } else if (rejected.add(request.getNodeId())) {
        responses.onError(
            FakeNode.status(
                Code.UNAVAILABLE, dev.funes.proto.v1.ErrorCode.UNAVAILABLE, "no quorum"));
      }
    }
  }

  @Test
  void aLastAttemptThatRunsOutOfTimeHidesNoReasonAndNoUnknownOutcome() throws Exception {
    Server node = start(new FadingNode());
    ClientConfig config = ClientConfig.builder().servers("127.0.0.1:" + node.getPort()).build();
    try (NodeConnections connections =
        new NodeConnections(config, System::nanoTime, WaitListener.NONE)) {
      Admin.over(connections, config).drainNode(0, true); // Connects without a tight timeout.
      Admin admin =
          Admin.over(connections, config.toBuilder().requestTimeout(Duration.ofSeconds(1)).build());

      assertThat(catchThrowableOfType(FunesException.class, () -> admin.drainNode(1, true)))
          .returns(ErrorCode.UNAVAILABLE, FunesException::code)
          .hasMessageContaining("no quorum");
      assertThat(catchThrowableOfType(FunesException.class, () -> admin.drainNode(2, false)))
          .returns(ErrorCode.TIMEOUT, FunesException::code)
          .returns(true, FunesException::isOutcomeUnknown);
    } finally {
      node.shutdownNow();
    }
  }

  @Test
  void aChangeWithoutAResponseHasAnUnknownOutcomeButADryRunHasNone() throws Exception {
    Server node = start(new LossyNode());
    ClientConfig config =
        ClientConfig.builder()
            .servers("127.0.0.1:" + node.getPort())
            .requestTimeout(Duration.ofMillis(500))
            .build();
    try (Admin admin = Admin.open(config)) {
      assertThat(catchThrowableOfType(FunesException.class, () -> admin.drainNode(4, true)))
          .returns(ErrorCode.UNREACHABLE, FunesException::code)
          .returns(false, FunesException::isOutcomeUnknown);

      FunesException failure =
          catchThrowableOfType(FunesException.class, () -> admin.drainNode(4, false));
      assertThat(failure.code()).isEqualTo(ErrorCode.UNREACHABLE);
      assertThat(failure.isOutcomeUnknown()).isTrue();
      assertThat(failure).hasMessageContaining("may or may not have been applied");
    } finally {
      node.shutdownNow();
    }
  }

  private static Server start(BindableService service) throws Exception {
    return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
        .addService(service)
        .build()
        .start();
  }
}
