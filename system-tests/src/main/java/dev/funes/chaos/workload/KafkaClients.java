package dev.funes.chaos.workload;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;

/** The settings that all Kafka clients share, and the errors that a fault may cause in them. */
final class KafkaClients {
  /** With Kafka's defaults of 30 s and 10 s, C12 would measure the client's timeouts. */
  private static final int REQUEST_TIMEOUT_MILLIS = 3_000;

  private static final int CONNECT_TIMEOUT_MILLIS = 2_000;

  /** The timeout includes the TLS handshake and the login, so it has to grow on a slow machine. */
  private static final int CONNECT_TIMEOUT_MILLIS_MAX = 10_000;

  private KafkaClients() {}

  /** Returns a map that the caller may add to. */
  static Map<String, Object> config(WorkloadContext shared, String clientId) {
    Map<String, Object> config = new HashMap<>(shared.access.kafka());
    config.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, shared.kafkaServers.get());
    config.put(CommonClientConfigs.CLIENT_ID_CONFIG, clientId);
    config.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, REQUEST_TIMEOUT_MILLIS);
    config.put(
        CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, CONNECT_TIMEOUT_MILLIS);
    config.put(
        CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG,
        CONNECT_TIMEOUT_MILLIS_MAX);
    return config;
  }

  /**
   * Whether a consumer must expect this error during faults: a timeout, another retriable error or
   * a rebalance. The client wraps an error that a rebalance listener throws.
   */
  static boolean isTransient(Throwable failure) {
    return switch (failure) {
      case RetriableException _, CommitFailedException _, RebalanceInProgressException _ -> true;
      case KafkaException e when e.getCause() instanceof KafkaException cause -> isTransient(cause);
      default -> false;
    };
  }
}
