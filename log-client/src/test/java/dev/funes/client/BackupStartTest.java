package dev.funes.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.BackupServiceGrpc;
import dev.funes.proto.v1.StartBackupRequest;
import dev.funes.proto.v1.StartBackupResponse;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackupStartTest {
  /** A node waits two seconds for a silent peer before it starts a backup. */
  @Test
  void aShortTimeoutDoesNotRepeatTheRequestWhileTheNodeWaitsForAPeer() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    var service =
        new BackupServiceGrpc.BackupServiceImplBase() {
          @Override
          public void startBackup(
              StartBackupRequest request, StreamObserver<StartBackupResponse> responses) {
            requests.incrementAndGet();
            CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
                .execute(() -> {
                  responses.onNext(StartBackupResponse.newBuilder().setStarted(true).build());
                  responses.onCompleted();
                });
          }
        };
    Server node =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service)
            .build()
            .start();
    ClientConfig config =
        ClientConfig.builder()
            .servers(List.of(new ServerAddress("127.0.0.1", node.getPort())))
            .requestTimeout(Duration.ofMillis(4_900))
            .build();
    try (Admin admin = Admin.open(config)) {
      assertThat(admin.startBackup(false, 0).wasAlreadyRunning()).isFalse();
      assertThat(requests).hasValue(1);
    } finally {
      node.shutdownNow();
    }
  }
}
