package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RenewableCallTest {
  /** The sender's thread learns of the end only later, and an exception would stop it. */
  @Test
  void aSenderCanStillWriteAfterExpiredCredentialsHaveEndedTheCall() throws Exception {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new ExpiredCredentials())
            .build()
            .start();
    ServerAddress address = new ServerAddress("127.0.0.1", server.getPort());
    try (NodeConnections connections = new NodeConnections(List.of(address), System::nanoTime)) {
      var method = LogServiceGrpc.getProduceMethod();
      var call =
          new RenewableCall<>(
              connections.channel(address).newCall(method, CallOptions.DEFAULT),
              method,
              "certificate",
              () -> true);
      CompletableFuture<Status> closed = new CompletableFuture<>();
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
              closed.complete(status);
            }
          },
          new Metadata());
      call.request(1);
      call.sendMessage(ProduceRequest.getDefaultInstance());
      assertThat(closed.get(20, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.UNAVAILABLE);

      assertThatNoException()
          .isThrownBy(() -> call.sendMessage(ProduceRequest.getDefaultInstance()));
      assertThatNoException().isThrownBy(call::halfClose);
    } finally {
      server.shutdownNow();
    }
  }

  private static final class ExpiredCredentials extends LogServiceGrpc.LogServiceImplBase {
    @Override
    public StreamObserver<ProduceRequest> produce(StreamObserver<ProduceResponse> responses) {
      return new StreamObserver<>() {
        @Override
        public void onNext(ProduceRequest request) {
          ProduceResponse.Builder response = ProduceResponse.newBuilder();
          response.getErrorBuilder().setCode(dev.funes.proto.v1.ErrorCode.UNAUTHENTICATED);
          responses.onNext(response.build());
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
