package dev.funes.server.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.security.proxy.TrustedProxies;
import dev.funes.server.grpc.tls.TransportSockets;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncompleteRequestsTest {
  @Test
  void theOldestMessageMakesRoom() {
    List<Attributes> closed = new ArrayList<>();
    var requests = new IncompleteRequests(100, closed::add);
    var cancelled = requests.newServerStreamTracer("m", new Metadata());
    var stalled = requests.newServerStreamTracer("m", new Metadata());
    var active = requests.newServerStreamTracer("m", new Metadata());
    cancelled.inboundWireSize(100);
    cancelled.streamClosed(Status.CANCELLED);
    active.inboundWireSize(60);
    stalled.inboundWireSize(40);
    active.inboundMessageRead(0, 60, 60);
    active.inboundWireSize(60);
    assertThat(closed).isEmpty();

    active.inboundWireSize(1);
    stalled.inboundWireSize(100);
    assertThat(closed).hasSize(1);
    active.inboundWireSize(40);
    assertThat(closed).hasSize(2);
  }

  @Test
  void onlyBytesAboveTheLimitCloseAConnection() throws Exception {
    var server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress("localhost", 0),
                TransportSockets.plaintext(TrustedProxies.NONE, null))
            .addStreamTracerFactory(new IncompleteRequests(100_000, TransportSockets::abort))
            .addService(new HealthGrpc.HealthImplBase() {})
            .build()
            .start();
    var channel =
        NettyChannelBuilder.forAddress(server.getListenSockets().getFirst()).usePlaintext().build();
    try {
      var health = HealthGrpc.newBlockingStub(channel);
      for (int i = 0; i < 3; i++) {
        assertThatThrownBy(() -> health.check(request(90_000)))
            .hasMessageStartingWith("UNIMPLEMENTED");
      }
      assertThatThrownBy(() -> health.check(request(200_000)))
          // gRPC reports UNKNOWN if a write notices the closed connection before a read does.
          .hasMessageMatching("(?s)UNAVAILABLE.*|UNKNOWN: channel closed");
    } finally {
      channel.shutdownNow();
      server.shutdownNow();
    }
  }

  private static HealthCheckRequest request(int bytes) {
    return HealthCheckRequest.newBuilder().setService("x".repeat(bytes)).build();
  }
}
