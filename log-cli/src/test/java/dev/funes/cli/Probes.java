package dev.funes.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** Waits until {@code /readyz} and the gRPC health service of a node agree on a state. */
record Probes(FunesCluster cluster, int node) {
  void awaitReady() {
    awaitState(200, "", ServingStatus.SERVING);
  }

  void awaitNotReady(String reason) {
    awaitState(503, reason, ServingStatus.NOT_SERVING);
  }

  private void awaitState(int httpStatus, String reason, ServingStatus grpcStatus) {
    URI uri = URI.create("http://" + cluster.address("http", node) + "/readyz");
    ManagedChannel channel =
        Grpc.newChannelBuilder(cluster.address(node), InsecureChannelCredentials.create()).build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> {
            var response =
                http.send(
                    HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(httpStatus);
            assertThat(response.body()).contains(reason);
            assertThat(
                    HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(grpcStatus);
          });
    } finally {
      channel.shutdownNow();
    }
  }
}
