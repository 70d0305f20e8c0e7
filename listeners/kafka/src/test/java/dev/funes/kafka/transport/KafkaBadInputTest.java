package dev.funes.kafka.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.TopicSettings;
import dev.funes.kafka.KafkaSocket;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Bad input and bad clients, on raw sockets to a node. */
@Tag("cluster")
final class KafkaBadInputTest {
  private static final int CONNECTIONS_MAX = 40;
  private static final int PARTITIONS = 100;
  private static final String TOPIC = "orders";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(1)
          .withListener("kafka")
          .with(
              ApiLimits.DEFAULTS
                  .withConnectionsMax(CONNECTIONS_MAX)
                  .withBytes(4 << 20, 4 << 20, 4 << 20));

  private static Admin admin;

  private final List<KafkaSocket> sockets = new ArrayList<>();

  @BeforeAll
  static void createTopic() {
    admin = Admin.open(ClientConfig.builder().servers(CLUSTER.addresses()).build());
    admin.createTopic(TOPIC, PARTITIONS, TopicSettings.DEFAULTS);
  }

  @AfterAll
  static void closeAdmin() {
    admin.close();
  }

  @AfterEach
  void closeSockets() throws IOException {
    for (KafkaSocket socket : sockets) {
      socket.close();
    }
    sockets.clear();
  }

  @Test
  void aBadStartClosesTheConnectionWithoutWaitingForTheRest() throws IOException {
    List<String> starts =
        List.of(
            "00000000", // Empty.
            "00000007", // Shorter than a header.
            "ffffffff", // Negative.
            "80000000",
            "7fffffff", // Oversized.
            "%08x".formatted(FrameHeader.REJECTED_LENGTH_MAX + 1),
            "%08x00030001".formatted(FrameHeader.LENGTH_MAX + 1), // Only Produce may be so large.
            "001000007fff0000", // Unknown API.
            "00100000ffff0000",
            "0010000000340000", // Vote, an API between Kafka's controllers.
            "0010000000080063", // OffsetCommit from the future.
            "0010000000080001", // OffsetCommit from the past.
            "001000000008ffff",
            "1603010200010001fc0303"); // TLS ClientHello.
    for (String start : starts) {
      assertCloses(HexFormat.of().parseHex(start));
    }
    assertCloses("GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
    assertCloses("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
  }

  @Test
  void aRequestThatIsTruncatedAnywhereWritesNothing() throws IOException {
    byte[] frame = KafkaSocket.frame(commit("truncated", 2, ""), 8, 0, "test");
    for (int length = 1; length < frame.length; length++) {
      try (KafkaSocket socket = connect()) {
        socket.write(Arrays.copyOf(frame, length));
        socket.endOutput();
        socket.assertClosed();
      }
      if (length >= Integer.BYTES) {
        assertCloses(resized(frame, length));
      }
    }
    assertThat(admin.committedOffsets("truncated")).isEmpty();
  }

  @Test
  void countsAndLengthsThatExceedTheFrameOrTheLimitCloseTheConnection() throws IOException {
    String deleteGroupsV1 = "002a000100000000" + "0000";
    String deleteGroupsV2 = "002a000200000000" + "0000";
    for (String body :
        List.of(
            deleteGroupsV1 + "7fffffff", // Array count.
            deleteGroupsV1 + "fffffffe",
            deleteGroupsV1 + "000000017fff", // String length.
            deleteGroupsV2 + "00ffffffff07", // Compact array count.
            deleteGroupsV2 + "00ffffffffffff", // Endless varint.
            deleteGroupsV2 + "ffffffff07", // Count of the header's tagged fields.
            deleteGroupsV2 + "0100ffffffff07")) { // Length of a tagged field.
      assertCloses(HexFormat.of().parseHex("%08x%s".formatted(body.length() / 2, body)));
    }
    List<String> names = Collections.nCopies(RequestReader.ENTRIES_MAX + 1, "");
    assertCloses(KafkaSocket.frame(new DeleteGroupsRequestData().setGroupsNames(names), 2, 0, ""));
  }

  @Test
  void apiVersionsFromTheFutureGetsTheSupportedVersions() {
    KafkaSocket socket = connect();
    socket.write(HexFormat.of().parseHex("0000000b" + "0012" + "0063" + "00000000" + "abcdef"));
    ApiVersionsResponseData response = socket.receive(new ApiVersionsResponseData(), 0);
    assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());

    short version = response.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion();
    socket.write(KafkaSocket.frame(new ApiVersionsRequestData(), version, 1, "test"));
    assertThat(socket.receive(new ApiVersionsResponseData(), version).errorCode()).isZero();
  }

  @Test
  void trailingBytesAreIgnoredAsInKafka() {
    KafkaSocket socket = connect();
    for (int id = 0; id < 2; id++) {
      byte[] frame = KafkaSocket.frame(new ApiVersionsRequestData(), 3, id, "test");
      socket.write(resized(frame, frame.length + 3));
      assertThat(socket.receive(new ApiVersionsResponseData(), 3).errorCode()).isZero();
    }
  }

  @Test
  void halfSentRequestsAreEvictedAndOthersAreServed() throws IOException {
    ApiVersionsRequestData large = new ApiVersionsRequestData();
    large.unknownTaggedFields().add(new RawTaggedField(99, new byte[8 << 20]));
    byte[] frame = KafkaSocket.frame(large, 3, 0, "test");
    byte[] most = Arrays.copyOf(frame, frame.length - 1);
    int closed = 0;
    for (int i = 0; i < 12; i++) {
      try {
        connect().write(most);
      } catch (UncheckedIOException e) {
        // It has been evicted already, and is counted below.
      }
    }
    assertThat(isServed(connect())).isTrue();

    for (KafkaSocket socket : sockets.subList(0, 12)) {
      try {
        socket.write(new byte[1]);
        socket.receive(new ApiVersionsResponseData(), 3);
      } catch (UncheckedIOException e) {
        closed++;
      }
    }
    assertThat(closed).as("twice the budget was sent").isBetween(3, 11);
    closeSockets();
    assertThat(connect().call(large, 3, new ApiVersionsResponseData()).errorCode()).isZero();
  }

  @Test
  void aClientThatDoesNotReadHasNoMoreRequestsStarted() {
    connect()
        .call(commit("large", PARTITIONS, "x".repeat(4_096)), 8, new OffsetCommitResponseData());
    int count = 200; // 80 MB of responses, more than the budget and any socket buffer.
    KafkaSocket socket = connect();
    for (int i = 0; i < count; i++) {
      socket.send(new OffsetFetchRequestData().setGroupId("large").setTopics(null), 7);
    }
    socket.send(commit("behind", 1, ""), 8);
    KafkaSocket other = connect();
    for (int i = 0; i < count; i++) { // As much work as the first client has asked for.
      other.call(
          new OffsetFetchRequestData().setGroupId("large").setTopics(null),
          7,
          new OffsetFetchResponseData());
    }
    assertThat(admin.committedOffsets("behind")).isEmpty();

    for (int i = 0; i < count; i++) {
      assertThat(socket.receive(new OffsetFetchResponseData(), 7).topics()).hasSize(1);
    }
    socket.receive(new OffsetCommitResponseData(), 8);
    assertThat(admin.committedOffsets("behind")).hasSize(1);
  }

  @Test
  void connectionsAboveTheLimitAreClosedUntilOneEnds() throws IOException {
    KafkaSocket first = connect();
    assertThat(isServed(first)).isTrue();
    long served = 1 + IntStream.range(0, CONNECTIONS_MAX).filter(_ -> isServed(connect())).count();
    assertThat(served).isBetween(CONNECTIONS_MAX / 2L, (long) CONNECTIONS_MAX);
    assertThat(isServed(first)).isTrue();

    closeSockets();
    await()
        .atMost(PATIENCE)
        .until(() ->
            IntStream.range(0, CONNECTIONS_MAX / 2).allMatch(_ -> isServed(connect()))
                || closeAndRetry());
  }

  private boolean closeAndRetry() throws IOException {
    closeSockets();
    return false;
  }

  private KafkaSocket connect() {
    sockets.add(new KafkaSocket(CLUSTER.addresses("kafka")));
    return sockets.getLast();
  }

  private void assertCloses(byte[] bytes) throws IOException {
    try (KafkaSocket socket = connect()) {
      socket.write(bytes);
      socket.assertClosed();
    }
  }

  private static boolean isServed(KafkaSocket socket) {
    try {
      return socket.call(new ApiVersionsRequestData(), 0, new ApiVersionsResponseData()).errorCode()
          == 0;
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** Truncates or pads a frame, and corrects its length field. */
  private static byte[] resized(byte[] frame, int length) {
    return ByteBuffer.wrap(Arrays.copyOf(frame, length)).putInt(length - Integer.BYTES).array();
  }

  private static OffsetCommitRequestData commit(String group, int partitions, String metadata) {
    var offsets =
        IntStream.range(0, partitions)
            .mapToObj(index ->
                new OffsetCommitRequestPartition()
                    .setPartitionIndex(index)
                    .setCommittedMetadata(metadata))
            .toList();
    return new OffsetCommitRequestData()
        .setGroupId(group)
        .setTopics(List.of(new OffsetCommitRequestTopic().setName(TOPIC).setPartitions(offsets)));
  }
}
