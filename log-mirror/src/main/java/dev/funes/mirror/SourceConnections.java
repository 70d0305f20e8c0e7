package dev.funes.mirror;

import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Sends requests to the source's brokers with Kafka's network client, and tracks the leaders of
 * some topics. Not thread-safe.
 */
final class SourceConnections implements AutoCloseable {
  private final Metrics metrics = new Metrics();
  private final Metadata metadata;
  private final NetworkClient client;

  /**
   * @param topics returns the topics whose leaders are needed
   */
  SourceConnections(ConsumerConfig config, Supplier<List<String>> topics) {
    LogContext context = new LogContext();
    this.metadata =
        new Metadata(
            config.getLong(ConsumerConfig.RETRY_BACKOFF_MS_CONFIG),
            config.getLong(ConsumerConfig.RETRY_BACKOFF_MAX_MS_CONFIG),
            config.getLong(ConsumerConfig.METADATA_MAX_AGE_CONFIG),
            context,
            new ClusterResourceListeners()) {
          @Override
          protected MetadataRequest.Builder newMetadataRequestBuilder() {
            return MetadataRequest.Builder.forTopicNames(
                topics.get(), /* allowAutoTopicCreation= */ false);
          }
        };
    List<String> servers = config.getList(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG);
    ClientUtils.maybeBootstrapMetadataSynchronously(config, servers, metadata);
    // A connection can carry a fetch and a metadata request.
    int requestsMax = 2;
    this.client =
        ClientUtils.createNetworkClient(
            config,
            servers,
            metrics,
            "mirror",
            context,
            new ApiVersions(),
            Time.SYSTEM,
            requestsMax,
            metadata,
            null,
            null);
  }

  /** Asks for new metadata if no leader is known. */
  Metadata.LeaderAndEpoch leader(TopicPartition partition) {
    var current = metadata.currentLeader(KafkaSource.toKafka(partition));
    if (current.leader.isEmpty()) {
      refresh();
    }
    return current;
  }

  /** Funes numbers its topics in the lower half of their ids. In Kafka's, that half is random. */
  boolean isInFunes(String topic) {
    long number = metadata.topicIds().getOrDefault(topic, Uuid.ZERO_UUID).getLeastSignificantBits();
    return number > 0 && number <= Integer.MAX_VALUE;
  }

  void refresh() {
    metadata.requestUpdate(false);
  }

  /** Begins to connect if necessary. Throws {@link KafkaException} if the login has failed. */
  boolean isReady(Node broker) {
    if (client.connectionFailed(broker)) {
      refresh();
    }
    KafkaException rejected = client.authenticationException(broker);
    boolean ready = client.ready(broker, Time.SYSTEM.milliseconds());
    if (rejected != null) {
      throw rejected;
    }
    return ready;
  }

  void send(Node broker, AbstractRequest.Builder<?> request) {
    long now = Time.SYSTEM.milliseconds();
    client.send(client.newClientRequest(broker.idString(), request, now, true), now);
  }

  /**
   * Each request gets one response, which is empty if its connection was lost.
   *
   * @throws KafkaException if the source has rejected a request for metadata
   */
  List<ClientResponse> poll(Duration timeout) {
    metadata.maybeThrowAnyException();
    return client.poll(timeout.toMillis(), Time.SYSTEM.milliseconds());
  }

  @Override
  public void close() {
    try (metrics) {
      client.close();
    }
  }
}
