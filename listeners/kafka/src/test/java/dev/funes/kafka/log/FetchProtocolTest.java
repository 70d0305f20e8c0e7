package dev.funes.kafka.log;

import static dev.funes.kafka.log.LogFixture.eventually;
import static dev.funes.kafka.log.Messages.FETCH_VERSION;
import static dev.funes.kafka.log.Messages.LIST_OFFSETS_VERSION;
import static dev.funes.kafka.log.Messages.batch;
import static dev.funes.kafka.log.Messages.fetch;
import static dev.funes.kafka.log.Messages.fetchRequest;
import static dev.funes.kafka.log.Messages.fetched;
import static dev.funes.kafka.log.Messages.listOffset;
import static dev.funes.kafka.log.Messages.produce;
import static dev.funes.kafka.log.Messages.record;
import static dev.funes.kafka.log.Messages.valuesOf;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.EARLIEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIERED_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.LATEST_TIMESTAMP;
import static org.apache.kafka.common.requests.ListOffsetsRequest.MAX_TIMESTAMP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.funes.broker.PollSpec;
import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import dev.funes.replication.ReplicaLimits;
import dev.funes.replication.ScrubLimits;
import dev.funes.server.grpc.ApiLimits;
import dev.funes.server.testing.FunesCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The timeout is below the fetches' longest wait, so a test fails if a fetch is not woken. */
@Timeout(50)
@Tag("portable")
@Tag("cluster")
class FetchProtocolTest {
  private static final int NO_LIMIT = Integer.MAX_VALUE;

  @RegisterExtension
  static final TestBroker BROKER =
      new TestBroker(
          FunesCluster.ofNodes(1)
              .withListener("kafka")
              .with(ApiLimits.DEFAULTS.withBytes(8 << 20, 16 << 20, 1 << 20))
              .with(ReplicaLimits.DEFAULTS.withScrub(new ScrubLimits(1L << 30, 0, 0))));

  private final LogFixture fixture = new LogFixture(BROKER);
  private final KafkaSocket socket = fixture.socket(1);
  private final KafkaSocket other = fixture.socket(1);
  private final String topic = fixture.topic(3);

  @AfterEach
  void close() throws IOException {
    socket.close();
    other.close();
  }

  @Test
  void everyVersionAndIsolationLevelReadsSmallAndLargeBatches() {
    String large = "x".repeat(20_000);
    produce(socket, topic, batch(large, "b"), batch("c"), batch(large));

    for (int version = 4; version <= FETCH_VERSION; version++) {
      socket.send(
          fetchRequest(topic, NO_LIMIT, 1, 0, 0).setIsolationLevel((byte) (version % 2)), version);
      List<PartitionData> partitions = fetched(socket, version);

      assertThat(partitions)
          .map(Messages::valuesOf)
          .containsExactly(List.of(large, "b"), List.of("c"), List.of(large));
      assertThat(partitions).map(PartitionData::highWatermark).containsExactly(2L, 1L, 1L);
      assertThat(partitions).map(PartitionData::lastStableOffset).containsExactly(2L, 1L, 1L);
    }
  }

  @Test
  void everyVersionReadsBatchesFromFilesBesideCopiedOnes() {
    String huge = "x".repeat(PollSpec.FILE_BYTES_MIN);
    produce(socket, topic, batch("skipped"), batch("b".repeat(20_000)), batch(huge + "c"));
    produce(socket, topic, batch(huge + "a"));

    for (int version = 4; version <= FETCH_VERSION; version++) {
      socket.send(fetchRequest(topic, NO_LIMIT, 1, 0, 0), version);

      assertThat(fetched(socket, version))
          .map(Messages::valuesOf)
          .containsExactly(List.of(huge + "a"), List.of("b".repeat(20_000)), List.of(huge + "c"));
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aClientThatDoesNotReadHoldsTheFilesOfOneResponseUntilItDisconnects() throws IOException {
    TestBroker.onlyFunes("it counts the node's files");
    MemoryRecords large = batch("x".repeat(PollSpec.FILE_BYTES_MIN));
    produce(socket, topic, large);

    try (KafkaSocket stalled = fixture.socket(1)) {
      for (int i = 0; i < 200; i++) { // More than the socket buffers take.
        stalled.send(fetchRequest(topic, NO_LIMIT, 0), FETCH_VERSION);
      }
      for (int i = 0; i < 200; i++) { // Meanwhile the node could start the other fetches.
        assertThat(error(fetch(socket, topic, 1))).isEqualTo(Errors.NONE);
      }
      // Background tasks may read the segment too.
      eventually().until(() -> openSegmentFiles() > 0);
      assertThat(openSegmentFiles()).isLessThanOrEqualTo(5);
    }

    eventually().until(() -> openSegmentFiles() == 0);
  }

  @Test
  void onlyTheFirstBatchOfAResponseMayExceedALimit() {
    int size = batch("a").sizeInBytes();
    produce(socket, topic, batch("a"), batch("b"), batch("c"));
    produce(socket, topic, batch("d"), batch("e"), batch("f"));

    assertThat(read(fetchRequest(topic, 1, 0, 0, 0))).containsExactly("a", "", "");
    assertThat(read(fetchRequest(topic, NO_LIMIT, 2, 0, 0).setMaxBytes(0)))
        .containsExactly("", "b", "");
    assertThat(read(fetchRequest(topic, size, 0, 0, 0))).containsExactly("a", "b", "c");
    assertThat(read(fetchRequest(topic, NO_LIMIT, 0, 0, 0).setMaxBytes(4 * size - 1)))
        .containsExactly("ad", "b", "");
  }

  @Test
  void waitsUntilItsPartitionsTogetherHaveTheMinimumBytes() {
    other.send(waiting(0, 0, 0).setMinBytes(3 * batch("a").sizeInBytes()), FETCH_VERSION);

    produce(socket, topic, batch("a"));
    produce(socket, topic, batch("b"), batch("c"));

    assertThat(fetched(other, FETCH_VERSION))
        .map(Messages::valuesOf)
        .containsExactly(List.of("a", "b"), List.of("c"), List.of());
  }

  @Test
  void returnsWhatItHasWhenTheWaitEnds() {
    produce(socket, topic, batch("a"));

    assertThat(read(waiting(0, 0, 0).setMinBytes(NO_LIMIT).setMaxWaitMs(20)))
        .containsExactly("a", "", "");
  }

  @Test
  void aWaitingFetchEndsWhenItsTopicIsDeleted() {
    produce(socket, topic, batch("a"));
    other.send(waiting(1), FETCH_VERSION);
    BROKER.deleteTopic(topic);
    assertThat(error(fetched(other, FETCH_VERSION).getFirst()))
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);

    fixture.create(topic, 1);

    assertThat(error(fetch(other, topic, 1))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void reportsErrorsByPartitionWithoutWaiting() {
    produce(socket, topic, batch("a", "b"), batch("c"), batch("d"));
    trim(1);

    assertThat(fetch(socket, waiting(0, 2, 1, 0)))
        .map(FetchProtocolTest::error)
        .containsExactly(
            Errors.OFFSET_OUT_OF_RANGE,
            Errors.OFFSET_OUT_OF_RANGE,
            Errors.NONE,
            Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(fetch(socket, topic, 1).logStartOffset()).isEqualTo(1);
    assertThat(error(fetch(socket, topic, -1))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    assertThat(error(fetch(socket, topic, Long.MAX_VALUE))).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void responsesAreLimitedAndShrinkWhileAClientDoesNotRead() throws IOException {
    TestBroker.onlyFunes("Kafka has no such limit");
    // One unread batch exceeds fetch-bytes-max.
    MemoryRecords large = batch("x".repeat(550_000), "y".repeat(550_000));
    for (int i = 0; i < 3; i++) {
      produce(socket, topic, large, large, large);
    }
    FetchRequestData all = fetchRequest(topic, NO_LIMIT, 0, 0, 0);
    int batchesMax = PollSpec.BYTES_MAX / large.sizeInBytes();
    assertThat(batchCount(all)).isEqualTo(batchesMax);

    try (KafkaSocket stalled = fixture.socket(1)) {
      // Several, because the kernel may buffer a whole response.
      for (int i = 0; i < 20; i++) {
        stalled.send(all, FETCH_VERSION);
      }
      eventually().until(() -> batchCount(all) == 1);
    }

    eventually().until(() -> batchCount(all) == batchesMax);
  }

  @Test
  void aCorruptBatchIsAStorageError() throws IOException {
    produce(socket, topic, batch("intact"));
    produce(socket, topic, batch("corrupt"));
    try (RandomAccessFile segment = new RandomAccessFile(firstSegment().toFile(), "rw")) {
      segment.seek(batch("intact").sizeInBytes() + batch("corrupt").sizeInBytes() - 2);
      segment.write(0);
    }

    assertThat(valuesOf(fetch(socket, topic, 0))).containsExactly("intact");
    assertThat(error(fetch(socket, topic, 1))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    socket.send(fetchRequest(topic, NO_LIMIT, 1), 5);
    assertThat(error(fetched(socket, 5).getFirst())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void listsOffsetsByPositionAndTime() {
    assertThat(lookUp(MAX_TIMESTAMP)).containsExactly(-1L, -1L);
    produce(
        socket,
        topic,
        MemoryRecords.withRecords(
            Compression.NONE, record(100, "a"), record(900, "b"), record(200, "c")));
    produce(
        socket,
        topic,
        MemoryRecords.withRecords(
            Compression.NONE, record(700, "d"), record(700, "e"), record(699, "f")));

    assertThat(lookUp(LATEST_TIMESTAMP)).containsExactly(6L, -1L);
    assertThat(lookUp(150)).containsExactly(1L, 900L);
    assertThat(lookUp(901)).containsExactly(-1L, -1L);
    assertThat(lookUp(MAX_TIMESTAMP)).containsExactly(1L, 900L);
    trim(2);
    if (TestBroker.isFunes()) { // Kafka returns the deleted record.
      assertThat(lookUp(MAX_TIMESTAMP)).containsExactly(3L, 700L);
    }
    for (int version = 1; version <= LIST_OFFSETS_VERSION; version++) {
      assertThat(listOffset(socket, topic, EARLIEST_TIMESTAMP, version).offset()).isEqualTo(2);
    }
    assertThat(lookUp(EARLIEST_LOCAL_TIMESTAMP)).containsExactly(2L, -1L);
    assertThat(lookUp(LATEST_TIERED_TIMESTAMP)).containsExactly(-1L, -1L);
    assertThat(lookUp(EARLIEST_PENDING_UPLOAD_TIMESTAMP)).containsExactly(-1L, -1L);
    assertThat(listOffset(socket, topic, EARLIEST_LOCAL_TIMESTAMP, 7).errorCode())
        .isEqualTo(Errors.UNSUPPORTED_VERSION.code());
    assertThat(listOffset(socket, topic, MAX_TIMESTAMP, 6).errorCode())
        .isEqualTo(Errors.UNSUPPORTED_VERSION.code());
    assertThat(listOffset(socket, "absent", 0, 7).errorCode())
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
  }

  /** Returns offset and timestamp. */
  private List<Long> lookUp(long timestamp) {
    var found = listOffset(socket, topic, timestamp, LIST_OFFSETS_VERSION);
    assertThat(found.errorCode()).isZero();
    return List.of(found.offset(), found.timestamp());
  }

  /** Counts the descriptors that are open for reading only. */
  private long openSegmentFiles() throws IOException {
    long count = 0;
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          if (Files.readSymbolicLink(descriptor).toString().contains(topic)
              && !Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                  .contains(PosixFilePermission.OWNER_WRITE)) {
            count++;
          }
        } catch (NoSuchFileException e) {
          // It was closed after the listing.
        }
      }
    }
    return count;
  }

  private void trim(long offset) {
    BROKER.trim(topic, offset);
  }

  private FetchRequestData waiting(long... offsets) {
    return fetchRequest(topic, NO_LIMIT, offsets).setMaxWaitMs(PollSpec.WAIT_MILLIS_MAX);
  }

  /** Returns the joined values of each partition. */
  private List<String> read(FetchRequestData request) {
    return fetch(socket, request).stream().map(each -> String.join("", valuesOf(each))).toList();
  }

  /** Counts batches of two records. */
  private int batchCount(FetchRequestData request) {
    return fetch(socket, request).stream().mapToInt(each -> valuesOf(each).size() / 2).sum();
  }

  private static Errors error(PartitionData partition) {
    return Errors.forCode(partition.errorCode());
  }

  /** Searches only the partitions, because the node renames files in its other directories. */
  private Path firstSegment() throws IOException {
    Path groups = BROKER.cluster().node(1).config().data().resolve("groups");
    try (Stream<Path> all = Files.list(groups)) {
      return all.map(group -> group.resolve("partitions").toFile().listFiles())
          .filter(Objects::nonNull)
          .flatMap(Stream::of)
          .filter(partition -> partition.getName().startsWith(topic + "-0."))
          .map(partition -> partition.toPath().resolve("%020d.log".formatted(0)))
          .findAny()
          .orElseThrow();
    }
  }
}
