package dev.funes.kafka.log;

import static dev.funes.kafka.log.LogFixture.eventually;
import static dev.funes.kafka.log.LogFixture.poll;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.client.Consumer;
import dev.funes.client.Producer;
import dev.funes.kafka.TestBroker;
import dev.funes.record.Compression;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.replication.ReplicaLimits;
import dev.funes.server.testing.FunesCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's Java client against one node, whose Raft groups become busy at 256 KiB in flight. */
@Tag("portable")
@Tag("cluster")
class JavaClientTest {
  @RegisterExtension
  static final TestBroker BROKER =
      new TestBroker(
          FunesCluster.ofNodes(1)
              .withListener("kafka")
              .with(ReplicaLimits.DEFAULTS.withProposals(256 << 10, 128 << 10, 4, 30_000)));

  private final LogFixture fixture = new LogFixture(BROKER);

  @ParameterizedTest
  @EnumSource
  void kafkaAndFunesClientsReadEachOthersRecords(Compression codec) throws Exception {
    String topic = fixture.topic(1);
    List<Header> headers =
        List.of(new Header("h", bytes("1")), new Header("h", null), new Header("é", bytes("")));
    // The long value spans several blocks of every codec.
    List<LogRecord> expected = new ArrayList<>();
    for (int client = 0; client < 2; client++) {
      expected.add(
          new LogRecord(
              expected.size(), 3_000, bytes("key"), bytes("value".repeat(20_000)), headers));
      expected.add(new LogRecord(expected.size(), 1_000, null, bytes(""), List.of()));
      expected.add(new LogRecord(expected.size(), 2_000, bytes("tombstone"), null, List.of()));
    }

    try (var producer =
        fixture.producer(
            Map.of(
                "compression.type",
                codec.name().toLowerCase(Locale.ROOT),
                "batch.size",
                200_000))) {
      for (LogRecord each : expected.subList(0, 3)) {
        var record =
            new ProducerRecord<>(
                topic, 0, each.timestampMillis(), text(each.key()), text(each.value()));
        each.headers().forEach(header -> record.headers().add(header.name(), header.value()));
        var _ = producer.send(record);
      }
    }
    try (Producer producer =
        Producer.open(fixture.config().toBuilder().compression(codec).build())) {
      for (LogRecord each : expected.subList(3, 6)) {
        var _ =
            producer.send(
                new dev.funes.client.ProducerRecord(
                    topic, 0, each.key(), each.value(), each.headers(), each.timestampMillis()));
      }
    }

    try (var consumer = fixture.consumer(topic, 1, Map.of("isolation.level", "read_committed"))) {
      assertThat(poll(consumer, 6)).map(JavaClientTest::toFunes).isEqualTo(expected);
    }
    try (Consumer consumer = Consumer.open(fixture.config(), null)) {
      consumer.assign(consumer.partitions(topic));
      consumer.seekToBeginning(consumer.assignment());
      List<LogRecord> read = new ArrayList<>();
      eventually()
          .until(() -> {
            consumer.poll(Duration.ofMillis(200)).forEach(each -> read.add(each.record()));
            return read.size() >= 6;
          });
      assertThat(read).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1", "all"})
  void writesToManyPartitionsInOrder(String acks) {
    int partitions = 20;
    int count = 2_000;
    String topic = fixture.topic(partitions);
    try (var producer = fixture.producer(Map.of("acks", acks, "batch.size", 200));
        var consumer = fixture.consumer(topic, partitions, Map.of())) {
      for (int i = 0; i < count; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, i % partitions, null, "" + i));
      }

      assertThat(poll(consumer, count))
          .hasSize(count)
          .allSatisfy(each ->
              assertThat(each.value())
                  .isEqualTo("" + (each.offset() * partitions + each.partition())));
    }
  }

  @Test
  void producersWithoutRetriesAreSlowedDownByABusyRaftGroup() throws Exception {
    String topic = fixture.topic(1);
    String value = "x".repeat(150_000); // Two of these exceed the limit.
    List<KafkaProducer<String, String>> producers =
        IntStream.range(0, 4)
            .mapToObj(_ ->
                fixture.producer(Map.of("retries", 0, "max.in.flight.requests.per.connection", 1)))
            .toList();
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try {
      for (int i = 0; i < 40; i++) {
        sent.add(producers.get(i % 4).send(new ProducerRecord<>(topic, value)));
      }
      List<Long> offsets = new ArrayList<>();
      for (Future<RecordMetadata> each : sent) {
        offsets.add(each.get().offset());
      }
      assertThat(offsets).doesNotHaveDuplicates().allMatch(offset -> offset < 40);
    } finally {
      producers.forEach(KafkaProducer::close);
    }
  }

  @Test
  void aPipeliningIdempotentProducerKeepsItsOrderInABusyRaftGroup() {
    String topic = fixture.topic(1);
    List<String> values =
        IntStream.range(0, 40)
            .mapToObj(i -> i + "x".repeat(i % 3 == 2 ? 20_000 : 150_000))
            .toList();
    try (var producer = fixture.producer(Map.of())) {
      values.forEach(value -> {
        var _ = producer.send(new ProducerRecord<>(topic, value));
      });
      producer.flush();

      assertThat(producer.metrics().entrySet())
          .filteredOn(metric -> metric.getKey().name().equals("record-retry-total"))
          .isNotEmpty()
          .allSatisfy(metric -> assertThat(metric.getValue().metricValue()).isEqualTo(0.0));
    }
    assertThat(fixture.values(topic, 1, values.size())).isEqualTo(values);
  }

  @Test
  void aProducerContinuesAfterAnOversizedRecordAndAfterItsTopicIsRecreated() throws Exception {
    String topic = BROKER.topic(1, Map.of("max.message.bytes", "1048576")).name();
    try (var producer = fixture.producer(Map.of("max.request.size", 3 << 20))) {
      producer.send(new ProducerRecord<>(topic, "first")).get();
      assertThatThrownBy(
              () -> producer.send(new ProducerRecord<>(topic, "x".repeat(2 << 20))).get())
          .hasCauseInstanceOf(RecordTooLargeException.class)
          .hasMessageContaining(TestBroker.isFunes() ? "1048576" : "larger");
      assertThat(producer.send(new ProducerRecord<>(topic, "second")).get().offset()).isEqualTo(1);

      BROKER.deleteTopic(topic);
      fixture.create(topic, 1);

      assertThat(producer.send(new ProducerRecord<>(topic, "third")).get().offset()).isZero();
    }
  }

  @Test
  void aConsumerResetsWhenOutOfRangeAndFindsOffsetsByTime() throws Exception {
    String topic = fixture.topic(1);
    TopicPartition partition = new TopicPartition(topic, 0);
    try (var producer = fixture.producer(Map.of())) {
      for (long timestamp : List.of(100L, 200L, 400L, 300L)) {
        producer.send(new ProducerRecord<>(topic, 0, timestamp, null, "v")).get();
      }
      BROKER.trim(topic, 1);
    }

    try (var consumer = fixture.consumer(topic, 1, Map.of())) {
      for (long offset : List.of(0L, 5L)) {
        consumer.seek(partition, offset);
        assertThat(poll(consumer, 3)).map(ConsumerRecord::offset).containsExactly(1L, 2L, 3L);
      }
      assertThat(consumer.offsetsForTimes(Map.of(partition, 250L)))
          .hasEntrySatisfying(partition, found -> assertThat(found.offset()).isEqualTo(2));
      assertThat(consumer.offsetsForTimes(Map.of(partition, 401L)).get(partition)).isNull();
    }
    try (var consumer = fixture.consumer(topic, 1, Map.of("auto.offset.reset", "none"))) {
      consumer.seek(partition, 5);
      assertThatThrownBy(() -> poll(consumer, 1)).isInstanceOf(OffsetOutOfRangeException.class);
    }
    try (var admin = org.apache.kafka.clients.admin.Admin.create(fixture.withServers(Map.of()))) {
      assertThat(
              admin
                  .listOffsets(Map.of(partition, OffsetSpec.maxTimestamp()))
                  .partitionResult(partition)
                  .get()
                  .offset())
          .isEqualTo(2);
    }
  }

  private static LogRecord toFunes(ConsumerRecord<String, String> record) {
    List<Header> headers =
        Arrays.stream(record.headers().toArray())
            .map(each -> new Header(each.key(), each.value()))
            .toList();
    return new LogRecord(
        record.offset(), record.timestamp(), bytes(record.key()), bytes(record.value()), headers);
  }

  private static byte @Nullable [] bytes(@Nullable String text) {
    return text == null ? null : text.getBytes(UTF_8);
  }

  private static @Nullable String text(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, UTF_8);
  }
}
