package dev.funes.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.cluster.Topic;
import dev.funes.kafka.KafkaSocket;
import dev.funes.server.FunesNode;
import dev.funes.server.NodeConfig;
import dev.funes.server.testing.FunesCluster;
import dev.funes.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Metadata and FindCoordinator in every advertised version. */
@Tag("cluster")
class DiscoveryProtocolTest {
  @RegisterExtension
  static final FunesCluster cluster = FunesCluster.ofNodes(1).withListener("kafka");

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13})
  void metadataCreatesAndDescribesATopic(int version) throws IOException {
    String name = "created-" + version;

    MetadataResponseData response = metadata(named(name, name), version);

    assertThat(response.brokers())
        .extracting(node -> node.host() + ":" + node.port())
        .containsExactly(cluster.address("kafka", 1));
    assertThat(response.topics()).hasSize(1);
    MetadataResponseTopic topic = response.topics().find(name);
    assertThat(topic.errorCode()).isZero();
    assertThat(topic.partitions())
        .containsExactly(
            new MetadataResponsePartition()
                .setLeaderId(1)
                .setLeaderEpoch(-1)
                .setReplicaNodes(List.of(1))
                .setIsrNodes(List.of(1)));
  }

  @Test
  void anEmptyTopicListMeansAllTopicsOnlyInVersionZero() throws IOException {
    assertThat(errors(metadata(named("listed"), 12))).containsExactly(Errors.NONE);

    assertThat(metadata(named(), 0).topics().find("listed")).isNotNull();
    assertThat(metadata(named(), 1).topics()).isEmpty();
    assertThat(metadata(new MetadataRequestData().setTopics(null), 1).topics().find("listed"))
        .isNotNull();
  }

  @Test
  void someTopicsAreNotCreated() throws IOException {
    assertThat(errors(metadata(named("unwanted").setAllowAutoTopicCreation(false), 12)))
        .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(errors(metadata(named("a b", "", "__consumer_offsets"), 12)))
        .containsExactly(
            Errors.INVALID_TOPIC_EXCEPTION,
            Errors.INVALID_TOPIC_EXCEPTION,
            Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(cluster.node(1).replica().view().topics())
        .extracting(Topic::name)
        .doesNotContain("unwanted", "__consumer_offsets");
  }

  @Test
  void findsTopicsById() throws IOException {
    Uuid id = metadata(named("by-id"), 12).topics().find("by-id").topicId();
    MetadataRequestData request =
        new MetadataRequestData()
            .setTopics(
                Stream.of(
                        id,
                        new Uuid(id.getMostSignificantBits(), 1_000_000),
                        new Uuid(7, id.getLeastSignificantBits()))
                    .map(each -> new MetadataRequestTopic().setName(null).setTopicId(each))
                    .toList());

    MetadataResponseData response = metadata(request, 12);

    assertThat(response.topics())
        .extracting(MetadataResponseTopic::name)
        .containsExactly("by-id", null, null);
    assertThat(errors(response))
        .containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_ID, Errors.UNKNOWN_TOPIC_ID);
    assertThat(errors(metadata(request, 11))).containsOnly(Errors.INVALID_REQUEST);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
  void findsTheCoordinatorOfAGroup(int version) throws IOException {
    FindCoordinatorRequestData request =
        version < 4
            ? new FindCoordinatorRequestData().setKey("g")
            : new FindCoordinatorRequestData().setCoordinatorKeys(List.of("g"));

    try (KafkaSocket socket = new KafkaSocket(cluster.address("kafka", 1))) {
      FindCoordinatorResponseData response =
          socket.call(request, version, new FindCoordinatorResponseData());

      assertThat(new FindCoordinatorResponse(response).coordinators())
          .singleElement()
          .satisfies(found -> {
            assertThat(found.errorCode()).isZero();
            assertThat(found.nodeId()).isEqualTo(1);
            assertThat(found.host() + ":" + found.port()).isEqualTo(cluster.address("kafka", 1));
          });
    }
  }

  @Test
  void theConfigurationControlsAutoCreation(@TempDir Path directory) throws IOException {
    List<Integer> ports = FreePorts.pick(3);
    String address = "127.0.0.1:" + ports.get(2);
    String yaml =
        """
        cluster: c
        data: %s
        nodes: [{id: 1, host: 127.0.0.1, port: %d, raft-port: %d, kafka-port: %d, kafka-advertised-host: outside, zone: z}]
        """
            .formatted(directory.resolve("data"), ports.get(0), ports.get(1), ports.get(2));

    try (FunesNode _ = start(directory, yaml + "auto-create-partitions: 3");
        KafkaSocket socket = new KafkaSocket(address)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            MetadataResponseData response =
                socket.call(named("three"), 12, new MetadataResponseData());
            assertThat(response.topics().find("three").partitions()).hasSize(3);
            assertThat(response.brokers())
                .extracting(node -> node.host() + " " + node.rack())
                .containsExactly("outside z");
          });
    }
    try (FunesNode _ = start(directory, yaml + "auto-create-topics: false");
        KafkaSocket socket = new KafkaSocket(address)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(
                      errors(socket.call(named("three", "none"), 12, new MetadataResponseData())))
                  .containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION));
    }
  }

  private static FunesNode start(Path directory, String yaml) throws IOException {
    return FunesNode.start(
        NodeConfig.load(Files.writeString(directory.resolve("cluster.yaml"), yaml), 1),
        (message, cause) -> {
          throw new AssertionError(message, cause);
        });
  }

  private static MetadataRequestData named(String... names) {
    return new MetadataRequestData()
        .setTopics(Stream.of(names).map(name -> new MetadataRequestTopic().setName(name)).toList());
  }

  private static List<Errors> errors(MetadataResponseData response) {
    return response.topics().stream().map(topic -> Errors.forCode(topic.errorCode())).toList();
  }

  private static MetadataResponseData metadata(MetadataRequestData request, int version)
      throws IOException {
    try (KafkaSocket socket = new KafkaSocket(cluster.address("kafka", 1))) {
      return socket.call(request, version, new MetadataResponseData());
    }
  }
}
