package dev.funes.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.proto.v1.ClusterServiceGrpc;
import dev.funes.proto.v1.DescribeClusterRequest;
import dev.funes.server.testing.FunesCluster;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SecureClusterTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(2).withSecurity();

  @Test
  void nodesReachEachOther() throws Exception {
    ManagedChannel channel =
        Grpc.newChannelBuilder(
                CLUSTER.address(1),
                TlsChannelCredentials.newBuilder()
                    .trustManager(CLUSTER.caFile().toFile())
                    .keyManager(
                        CLUSTER.certificateFile("admin").toFile(),
                        CLUSTER.keyFile("admin").toFile())
                    .build())
            .build();
    try {
      assertThat(
              ClusterServiceGrpc.newBlockingStub(channel)
                  .describeCluster(DescribeClusterRequest.getDefaultInstance())
                  .getNodesList())
          .hasSize(2);
    } finally {
      channel.shutdownNow();
    }
  }
}
