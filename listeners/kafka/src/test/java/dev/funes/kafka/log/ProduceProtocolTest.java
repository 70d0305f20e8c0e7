package dev.funes.kafka.log;

import static dev.funes.kafka.log.Messages.LIST_OFFSETS_VERSION;
import static dev.funes.kafka.log.Messages.PRODUCE_VERSION;
import static dev.funes.kafka.log.Messages.batch;
import static dev.funes.kafka.log.Messages.fetch;
import static dev.funes.kafka.log.Messages.idempotent;
import static dev.funes.kafka.log.Messages.produce;
import static dev.funes.kafka.log.Messages.produceRequest;
import static dev.funes.kafka.log.Messages.produced;
import static dev.funes.kafka.log.Messages.record;
import static dev.funes.kafka.log.Messages.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.funes.kafka.KafkaSocket;
import dev.funes.kafka.TestBroker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("portable")
@Tag("cluster")
class ProduceProtocolTest {
  @RegisterExtension static final TestBroker BROKER = new TestBroker();

  private static final Set<String> FUNES_ONLY =
      Set.of("truncated", "huge length", "transactional", "control");

  private final LogFixture fixture = new LogFixture(BROKER);
  private final KafkaSocket socket = fixture.socket(1);
  private final String topic = BROKER.topic(2, Map.of("max.message.bytes", "16000000")).name();

  @AfterEach
  void close() throws IOException {
    socket.close();
  }

  @Test
  void pipelinedRequestsOfEveryVersionAreWrittenInOrder() {
    for (int version = 3; version <= PRODUCE_VERSION; version++) {
      socket.send(produceRequest(topic, batch("a", "b"), batch("v" + version)), version);
    }
    for (int version = 3; version <= PRODUCE_VERSION; version++) {
      assertThat(produced(socket, version))
          .extracting(PartitionProduceResponse::errorCode, PartitionProduceResponse::baseOffset)
          .containsExactly(tuple((short) 0, 2L * (version - 3)), tuple((short) 0, version - 3L));
    }
  }

  record BadBatch(String name, MemoryRecords records, Errors error, String message) {
    @Override
    public String toString() {
      return name;
    }
  }

  static Stream<BadBatch> badBatches() {
    MemoryRecords flipped = batch("value");
    flipped.buffer().put(flipped.sizeInBytes() - 2, (byte) 0);
    String large = "x".repeat(3_300_000);
    return Stream.of(
        new BadBatch("checksum", flipped, Errors.CORRUPT_MESSAGE, "checksum"),
        new BadBatch(
            "truncated",
            MemoryRecords.readableRecords(batch("value").buffer().limit(65)),
            Errors.CORRUPT_MESSAGE,
            "batch.length"),
        new BadBatch(
            "huge length",
            changed(batch("v"), bytes -> bytes.putInt(8, Integer.MAX_VALUE)),
            Errors.CORRUPT_MESSAGE,
            "batch.length"),
        new BadBatch("empty", MemoryRecords.EMPTY, Errors.INVALID_RECORD, "none"),
        new BadBatch(
            "two batches",
            Messages.concat(batch("a"), batch("b")),
            Errors.INVALID_RECORD,
            "several"),
        new BadBatch(
            "old format",
            MemoryRecords.withRecords((byte) 1, Compression.NONE, record(1, "v")),
            Errors.INVALID_RECORD,
            "magic"),
        new BadBatch(
            "record count",
            changed(batch("v"), bytes -> bytes.putInt(57, 2)),
            Errors.INVALID_RECORD,
            "batch.recordCount"),
        new BadBatch(
            "transactional",
            MemoryRecords.withTransactionalRecords(
                Compression.NONE, 7, (short) 0, 0, record(1, "v")),
            Errors.INVALID_RECORD,
            "transactional"),
        new BadBatch(
            "control",
            MemoryRecords.withEndTransactionMarker(
                7, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0)),
            Errors.INVALID_RECORD,
            "control"),
        new BadBatch(
            "gzip bomb", bomb(Compression.gzip().build()), Errors.MESSAGE_TOO_LARGE, "268435456"),
        new BadBatch(
            "zstd bomb", bomb(Compression.zstd().build()), Errors.MESSAGE_TOO_LARGE, "268435456"),
        new BadBatch(
            "snappy bomb",
            bomb(Compression.snappy().build()),
            Errors.MESSAGE_TOO_LARGE,
            "268435456"),
        new BadBatch(
            "lz4 bomb", bomb(Compression.lz4().build()), Errors.MESSAGE_TOO_LARGE, "268435456"),
        new BadBatch("large record", batch(large.repeat(5)), Errors.MESSAGE_TOO_LARGE, "16000000"),
        new BadBatch(
            "large batch",
            batch(large, large, large, large, large),
            Errors.MESSAGE_TOO_LARGE,
            "16000000"));
  }

  /** A small batch whose records are each within the limit, and together 270 MB. */
  private static MemoryRecords bomb(Compression codec) {
    SimpleRecord[] records = new SimpleRecord[300];
    Arrays.fill(records, new SimpleRecord(1, new byte[900_000]));
    return MemoryRecords.withRecords(codec, records);
  }

  @ParameterizedTest
  @MethodSource("badBatches")
  void aBadBatchWritesNothingAndDoesNotAffectOtherPartitions(BadBatch bad) {
    if (bad.name.endsWith("bomb") || FUNES_ONLY.contains(bad.name)) {
      TestBroker.onlyFunes("Kafka has no such limit, or another error code");
    }
    socket.send(produceRequest(topic, bad.records, batch("good")), PRODUCE_VERSION);
    var partitions = produced(socket, PRODUCE_VERSION);

    assertThat(error(partitions.get(0))).isEqualTo(bad.error);
    if (TestBroker.isFunes()) {
      assertThat(partitions.get(0).errorMessage()).contains(bad.message);
    }
    assertThat(partitions.get(0).baseOffset()).isEqualTo(-1);
    assertThat(error(partitions.get(1))).isEqualTo(Errors.NONE);
    assertThat(produce(socket, topic, batch("next")).baseOffset()).isZero();
  }

  @Test
  void correctsTheMaximumTimestampAndAcceptsUnsetTimestamps() {
    MemoryRecords unset = MemoryRecords.withRecords(Compression.NONE, record(-1, "unset"));
    MemoryRecords wrong =
        changed(
            MemoryRecords.withRecords(
                Compression.gzip().build(), record(500, "a"), record(100, "b")),
            bytes -> bytes.putLong(35, -1));

    assertThat(error(produce(socket, topic, unset))).isEqualTo(Errors.NONE);
    assertThat(error(produce(socket, topic, wrong))).isEqualTo(Errors.NONE);

    assertThat(valuesOf(fetch(socket, topic, 0))).containsExactly("unset", "a", "b");
    assertThat(Messages.listOffset(socket, topic, 400, LIST_OFFSETS_VERSION).offset()).isEqualTo(1);
  }

  @Test
  void checksTheSequencesOfAnIdempotentProducer() {
    long id = initProducerId(new InitProducerIdRequestData().setTransactionalId(null)).producerId();

    if (TestBroker.isFunes()) { // Kafka accepts any first sequence.
      assertThat(error(produce(socket, topic, idempotent(id, 0, 1))))
          .isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    }
    assertThat(produce(socket, topic, idempotent(id, 0, 0)).baseOffset()).isZero();
    assertThat(produce(socket, topic, idempotent(id, 0, 1)).baseOffset()).isEqualTo(1);
    assertThat(produce(socket, topic, idempotent(id, 0, 0)).baseOffset())
        .as("a duplicate")
        .isZero();
    assertThat(error(produce(socket, topic, idempotent(id, 0, 5))))
        .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    assertThat(produce(socket, topic, idempotent(id, 1, 0)).baseOffset()).isEqualTo(2);
    assertThat(error(produce(socket, topic, idempotent(id, 0, 2))))
        .isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
    assertThat(valuesOf(fetch(socket, topic, 0))).containsExactly("s0", "s1", "s0");
  }

  /** aiokafka and Sarama never start a new epoch for this. */
  @Test
  void aProducerContinuesAfterARejectedFirstBatchAndInARecreatedTopic() {
    long id = initProducerId(new InitProducerIdRequestData().setTransactionalId(null)).producerId();
    String small = BROKER.topic(1, Map.of("max.message.bytes", "2000")).name();
    produce(socket, small, batch("old"));
    var large =
        MemoryRecords.withIdempotentRecords(
            Compression.NONE, id, (short) 0, 0, record(1, "x".repeat(5_000)));
    assertThat(error(produce(socket, small, large))).isEqualTo(Errors.MESSAGE_TOO_LARGE);

    assertThat(produceWithOneRetry(small, idempotent(id, 0, 1))).isEqualTo(1);
    assertThat(produce(socket, small, idempotent(id, 0, 2)).baseOffset()).isEqualTo(2);
    assertThat(produce(socket, small, idempotent(id, 0, 1)).baseOffset())
        .as("a duplicate")
        .isEqualTo(1);
    assertThat(error(produce(socket, small, idempotent(id, 0, 0))))
        .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);

    BROKER.deleteTopic(small);
    BROKER.topic(small, 1, Map.of());
    produce(socket, small, batch("new"));
    assertThat(produceWithOneRetry(small, idempotent(id, 0, 3))).isEqualTo(1);
  }

  private long produceWithOneRetry(String name, MemoryRecords batch) {
    var first = produce(socket, name, batch);
    return (error(first) == Errors.NOT_ENOUGH_REPLICAS ? produce(socket, name, batch) : first)
        .baseOffset();
  }

  @Test
  void onlyTheOldestBatchThatAConnectionRepeatsStartsASequence() throws IOException {
    TestBroker.onlyFunes("Kafka lets a later batch overtake the first");
    try (var other = fixture.socket(1)) {
      assertThat(error(produce(other, topic, idempotent(7, 0, 5))))
          .isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    }
    for (int sequence : new int[] {5, 6, 6, 4, 5}) {
      assertThat(error(produce(socket, topic, idempotent(7, 0, sequence))))
          .isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
    }

    for (int sequence = 4; sequence <= 6; sequence++) {
      socket.send(produceRequest(topic, idempotent(7, 0, sequence)), PRODUCE_VERSION);
    }
    for (long offset = 0; offset < 3; offset++) {
      assertThat(produced(socket, PRODUCE_VERSION).getFirst().baseOffset()).isEqualTo(offset);
    }
    assertThat(valuesOf(fetch(socket, topic, 0))).containsExactly("s4", "s5", "s6");
  }

  @Test
  void storesABatchOfAZstdLevelWithALargeWindow() throws Exception {
    try (var producer =
        BROKER.producer(Map.of("compression.type", "zstd", "compression.zstd.level", 20))) {
      producer.send(new ProducerRecord<>(topic, 0, "k", "value")).get();
    }

    assertThat(valuesOf(fetch(socket, topic, 0))).containsExactly("value");
  }

  @Test
  void aBatchBehindOneWithARetriableErrorGetsThatError() {
    TestBroker.onlyFunes("Kafka lets the second batch overtake the first");
    String later = topic + "-later";
    assertThat(error(produce(socket, later, idempotent(7, 0, 0))))
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    fixture.create(later, 1);

    assertThat(error(produce(socket, later, idempotent(7, 0, 1))))
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);

    assertThat(produce(socket, later, idempotent(7, 0, 0)).baseOffset()).isZero();
    assertThat(produce(socket, later, idempotent(7, 0, 1)).baseOffset()).isEqualTo(1);
  }

  @Test
  void anEpochBumpGetsANewId() {
    InitProducerIdRequestData request = new InitProducerIdRequestData().setTransactionalId(null);
    long first = initProducerId(request).producerId();

    InitProducerIdResponseData bumped =
        initProducerId(request.setProducerId(first).setProducerEpoch((short) 0));

    assertThat(bumped.producerId()).isGreaterThan(first);
    assertThat(
            error(
                produce(socket, topic, idempotent(bumped.producerId(), bumped.producerEpoch(), 0))))
        .isEqualTo(Errors.NONE);
  }

  @Test
  void rejectsUnknownPartitionsAndInvalidAcks() {
    assertThat(error(produce(socket, "not a name", batch("v"))))
        .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    socket.send(produceRequest(topic, batch("v")).setAcks((short) 2), PRODUCE_VERSION);
    assertThat(error(produced(socket, PRODUCE_VERSION).getFirst()))
        .isEqualTo(Errors.INVALID_REQUIRED_ACKS);
    socket.send(produceRequest(topic, batch("a"), batch("b"), batch("c")), PRODUCE_VERSION);
    assertThat(produced(socket, PRODUCE_VERSION))
        .map(ProduceProtocolTest::error)
        .containsExactly(Errors.NONE, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(valuesOf(fetch(socket, topic, 0))).containsExactly("a");
  }

  @Test
  void aBatchThatIsSlowToDecompressIsNotOvertaken() {
    var slow =
        MemoryRecords.withRecords(Compression.zstd().build(), record(1, "x".repeat(3_000_000)));
    socket.send(produceRequest(topic, slow, batch("a")), PRODUCE_VERSION);
    socket.send(produceRequest(topic, batch("b"), batch("c")), PRODUCE_VERSION);

    for (long offset = 0; offset < 2; offset++) {
      assertThat(produced(socket, PRODUCE_VERSION))
          .extracting(PartitionProduceResponse::baseOffset)
          .containsExactly(offset, offset);
    }
  }

  @Test
  void withoutAcksThereIsNoResponseAndAnErrorClosesTheConnection() throws IOException {
    socket.write(
        KafkaSocket.frame(
            produceRequest(topic, batch("a")).setAcks((short) 0), PRODUCE_VERSION, 99, "test"));
    assertThat(produce(socket, topic, batch("b")).baseOffset()).isEqualTo(1);

    socket.send(produceRequest(topic, MemoryRecords.EMPTY).setAcks((short) 0), PRODUCE_VERSION);
    socket.assertClosed();
  }

  private InitProducerIdResponseData initProducerId(InitProducerIdRequestData request) {
    return socket.call(request, 4, new InitProducerIdResponseData());
  }

  private static Errors error(PartitionProduceResponse partition) {
    return Errors.forCode(partition.errorCode());
  }

  /** Changes a batch and gives it a matching checksum. */
  private static MemoryRecords changed(MemoryRecords batch, Consumer<ByteBuffer> change) {
    ByteBuffer bytes = batch.buffer();
    change.accept(bytes);
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate().position(21));
    return MemoryRecords.readableRecords(bytes.putInt(17, (int) crc.getValue()));
  }
}
