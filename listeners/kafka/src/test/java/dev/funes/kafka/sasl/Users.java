package dev.funes.kafka.sasl;

import dev.funes.proto.v1.AlterUserRequest;
import dev.funes.proto.v1.SecurityServiceGrpc;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;

final class Users {
  private Users() {}

  /** Creates the user if necessary. */
  static void setPassword(FunesCluster cluster, String user, String password) throws IOException {
    var tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(cluster.caFile().toFile())
            .keyManager(
                cluster.certificateFile("admin").toFile(), cluster.keyFile("admin").toFile());
    ManagedChannel channel = Grpc.newChannelBuilder(cluster.address(1), tls.build()).build();
    try {
      var request = AlterUserRequest.newBuilder().setName(user).setPassword(password).build();
      var _ = SecurityServiceGrpc.newBlockingStub(channel).alterUser(request);
    } finally {
      channel.shutdownNow();
    }
  }
}
