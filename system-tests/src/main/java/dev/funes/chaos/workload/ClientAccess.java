package dev.funes.chaos.workload;

import dev.funes.client.ClientConfig;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import java.util.Map;

/** How the clients of a run connect and authenticate. The defaults are for a plaintext cluster. */
public interface ClientAccess {
  /** For a cluster without security. */
  ClientAccess PLAINTEXT = new ClientAccess() {};

  /** Settings for the workload's user. */
  default ClientConfig.Builder user() {
    return ClientConfig.builder();
  }

  /** Settings for the administrator. */
  default ClientConfig.Builder admin() {
    return ClientConfig.builder();
  }

  /** The workload's user on a gRPC channel. */
  default ChannelCredentials userChannel() {
    return InsecureChannelCredentials.create();
  }

  /** A node's identity, which alone may read a chosen replica by marking a fetch as forwarded. */
  default ChannelCredentials nodeChannel() {
    return InsecureChannelCredentials.create();
  }

  /** The workload's user as properties of a Kafka client. */
  default Map<String, Object> kafka() {
    return Map.of();
  }
}
