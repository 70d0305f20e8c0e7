package dev.funes.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.io.IOException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cluster id and node id in ApiVersions (KIP-1242). */
@Tag("portable")
@Tag("cluster")
final class ExpectedNodeTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  @Test
  void aClientThatExpectsAnotherNodeOrClusterMustBootstrapAgain() throws Exception {
    var described = BROKER.admin().describeCluster();
    String cluster = described.clusterId().get();
    int node = described.nodes().get().iterator().next().id();

    assertThat(connect(cluster, node)).isEqualTo(Errors.NONE);
    assertThat(connect(null, -1)).isEqualTo(Errors.NONE);
    assertThat(connect(cluster, node + 1)).isEqualTo(Errors.REBOOTSTRAP_REQUIRED);
    assertThat(connect("another", node)).isEqualTo(Errors.REBOOTSTRAP_REQUIRED);
    assertThat(connect(cluster, -1)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(connect(null, node)).isEqualTo(Errors.INVALID_REQUEST);
  }

  private static Errors connect(String clusterId, int nodeId) throws IOException {
    var request =
        new ApiVersionsRequestData()
            .setClientSoftwareName("test")
            .setClientSoftwareVersion("1")
            .setClusterId(clusterId)
            .setNodeId(nodeId);
    try (KafkaSocket socket = BROKER.socket()) {
      return Errors.forCode(socket.call(request, 5, new ApiVersionsResponseData()).errorCode());
    }
  }
}
