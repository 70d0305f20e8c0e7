package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DrainNodeRequest;
import dev.funes.proto.v1.DrainNodeResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class UnknownOutcomeTest {
  /** Receives a request and loses the response. */
  private static final class LossyNode extends ClusterServiceGrpc.ClusterServiceImplBase {
    @Override
    public void drainNode(DrainNodeRequest request, StreamObserver<DrainNodeResponse> responses) {
      responses.onError(Status.UNAVAILABLE.withDescription("connection reset").asException());
    }
  }

  @Test
  void aChangeWithoutAResponseHasAnUnknownOutcomeButADryRunHasNone() throws Exception {
    Server node =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new LossyNode())
            .build()
            .start();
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
}
