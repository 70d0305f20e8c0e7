package dev.funes.server.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.funes.client.Admin;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.ClientConfig;
import dev.funes.client.CommittedOffset;
import dev.funes.client.ConsumedRecord;
import dev.funes.client.Consumer;
import dev.funes.client.Cut;
import dev.funes.client.GroupPartition;
import dev.funes.client.Isolation;
import dev.funes.client.LogPosition;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.Replay;
import dev.funes.client.ReplayCopy;
import dev.funes.client.ReplayRange;
import dev.funes.client.ResetTo;
import dev.funes.client.TopicPartition;
import dev.funes.client.TopicSettings;
import dev.funes.client.Transaction;
import dev.funes.client.TransactionalProducer;
import dev.funes.proto.v1.FetchFormat;
import dev.funes.proto.v1.FetchPartition;
import dev.funes.proto.v1.FetchRequest;
import dev.funes.proto.v1.FetchResponse;
import dev.funes.proto.v1.ListOffsetsRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.record.RecordBatch;
import dev.funes.server.testing.FunesCluster;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Reads partitions with transactions and gaps. Of the three nodes, one leads a partition, one
 * follows, and one has to forward. A record's key is the first letter of its value.
 */
@Timeout(180)
@Tag("cluster")
class IsolationTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withReplicationFactor(2);

  private static final TopicPartition MIXED = new TopicPartition("mixed", 0);
  private static final TopicPartition COMPACTED = new TopicPartition("compacted", 0);
  private static final Duration OPEN_MAX = TransactionalProducer.TIMEOUT_MAX;
  private static final List<ManagedChannel> CHANNELS = new ArrayList<>();

  private static ClientConfig config;
  private static Admin admin;
  private static Producer plain;
  private static TransactionalProducer transactional;

  /** Leaves in "mixed": a0, x1 x2 aborted, b4 c5 committed, x7 aborted, o9 open, d10. */
  @BeforeAll
  static void write() {
    config =
        ClientConfig.builder()
            .servers(CLUSTER.addresses())
            .requestTimeout(Duration.ofMinutes(1))
            .build();
    admin = Admin.open(config);
    plain = Producer.open(config);
    transactional = TransactionalProducer.open(config, "mixed", OPEN_MAX);
    for (int id = 1; id <= 3; id++) {
      CHANNELS.add(NettyChannelBuilder.forTarget(CLUSTER.address(id)).usePlaintext().build());
    }
    admin.createTopic(
        COMPACTED.topic(),
        1,
        TopicSettings.DEFAULTS,
        CleanupSettings.of(CleanupPolicy.COMPACT).withMaxCompactionLagMillis(1_000));
    send(transactional, COMPACTED, "a0", "b1", "a2", "c3").commit();
    send(transactional, COMPACTED, "b5", "x6").abort();
    send(transactional, COMPACTED, "c8").commit();

    admin.createTopic(MIXED.topic(), 1, TopicSettings.DEFAULTS);
    plain.send(record(MIXED, "a0")).join();
    send(transactional, MIXED, "x1", "x2").abort();
    send(transactional, MIXED, "b4", "c5").commit();
    send(transactional, MIXED, "x7").abort();
    var _ = send(transactional, MIXED, "o9");
    plain.send(record(MIXED, "d10")).join();
  }

  @AfterAll
  static void close() {
    CHANNELS.forEach(ManagedChannel::shutdownNow);
    transactional.close();
    plain.close();
    admin.close();
  }

  /** The requests have only the fields that clients knew before transactions existed. */
  @Test
  void anOldClientGetsOnlyCommittedRecordsFromEveryNode() {
    for (ManagedChannel node : CHANNELS) {
      for (int bytesMax : List.of(0, 1)) {
        FetchRequest.Builder request = request(MIXED, 0).setResponseBytesMax(bytesMax);
        assertFetch(node, request, 9, "a0", "b4", "c5");
        assertFetch(node, request.setFormat(FetchFormat.FETCH_FORMAT_RECORDS), 9, "a0", "b4", "c5");
        assertFetch(node, request.setFilter("offset > 0"), 9, "b4", "c5");
      }
      assertFetch(node, request(MIXED, 6), 9);
      assertFetch(node, request(MIXED, 10), 10);
      FetchRequest.Builder bounded = request(MIXED, 1);
      bounded.getPartitionsBuilder(0).setUntilOffset(4);
      assertFetch(node, bounded, 4);
    }
  }

  @Test
  void readingUncommittedReturnsEverythingButMarkersFromEveryNode() {
    FetchRequest.Builder request =
        request(MIXED, 0).setIsolation(dev.funes.proto.v1.Isolation.ISOLATION_READ_UNCOMMITTED);
    for (ManagedChannel node : CHANNELS) {
      assertFetch(node, request, 11, "a0", "x1", "x2", "b4", "c5", "x7", "o9", "d10");
    }
    assertThat(consumeAll(uncommitted(), MIXED, 11)).hasSize(8);
  }

  @Test
  void anUnknownIsolationAndANegativeShiftAreRejected() {
    ManagedChannel node = CHANNELS.getFirst();
    ListOffsetsRequest.Builder lookup = ListOffsetsRequest.newBuilder();
    lookup.addPartitionsBuilder().setTopic(MIXED.topic()).setOffset(1).setShiftFrom(-1);

    assertThatThrownBy(() -> fetch(node, request(MIXED, 0).setIsolationValue(9).build()))
        .hasMessageStartingWith("INVALID_ARGUMENT: isolation must be");
    assertThatThrownBy(() -> LogServiceGrpc.newBlockingStub(node).listOffsets(lookup.build()))
        .hasMessageStartingWith("INVALID_ARGUMENT: shift_from");
  }

  @Test
  void aConsumerPassesMarkersAndWakesWhenATransactionEnds() {
    assertThatThrownBy(() ->
            consumeAll(config.toBuilder().requestTimeout(Duration.ofSeconds(2)).build(), MIXED, 9))
        .hasMessageContaining("the open transaction of 'mixed'");

    TopicPartition partition = new TopicPartition("waking", 0);
    admin.createTopic(partition.topic(), 1, TopicSettings.DEFAULTS);
    try (var producer = TransactionalProducer.open(config, "waking", OPEN_MAX);
        Consumer bounded = Consumer.open(config, null);
        Consumer consumer = Consumer.open(config, null)) {
      plain.send(record(partition, "a0")).join();
      Transaction open = send(producer, partition, "x1");
      plain.send(record(partition, "b2")).join();
      consumer.assign(List.of(partition));
      bounded.assign(List.of(partition));
      bounded.stopAt(Map.of(partition, 3L));
      for (Consumer each : List.of(consumer, bounded)) {
        assertThat(values(each.poll(Duration.ofMinutes(1)))).containsExactly("a0");
        assertThat(each.poll(Duration.ofMillis(100))).isEmpty();
      }
      open.abort();
      for (Consumer each : List.of(consumer, bounded)) {
        assertThat(values(each.poll(Duration.ofMinutes(1)))).containsExactly("b2");
      }
      assertThat(bounded.atEnd()).isTrue();
    }
  }

  @Test
  void lagAndResetsCountTheRecordsThatAConsumerGets() {
    assertThat(commit("behind", MIXED, 1).lagRecords()).isEqualTo(2);
    GroupPartition done = commit("done", MIXED, 6);
    assertThat(List.of(done.lagRecords(), done.lagMillis(), done.endOffset()))
        .containsExactly(0L, 0L, 11L);
    assertThat(
            List.of(
                new ResetTo.End(),
                new ResetTo.ShiftBy(-3),
                new ResetTo.ShiftBy(1),
                new ResetTo.Offset(11)))
        .map(to -> admin.resetOffsets("done", List.of(), to, true).offsets().getFirst().toOffset())
        .containsExactly(9L, 0L, 9L, 11L);

    eventually()
        .untilAsserted(() -> {
          var activity = admin.activity().latest();
          assertThat(activity.groups())
              .flatMap(group ->
                  group.topics().stream()
                      .map(lag -> group.group() + " " + lag.lagRecords())
                      .toList())
              .contains("behind 2", "done 0");
          assertThat(activity.topics())
              .map(topic -> topic.topic() + " " + topic.recordCount())
              .contains("mixed 8");
        });
  }

  @Test
  void aCompactedPartitionThatEndsInAFillerIsReadToItsEnd() {
    eventually()
        .until(() -> consumeAll(uncommitted(), COMPACTED, 10), List.of("b1", "a2", "c8")::equals);

    for (ManagedChannel node : CHANNELS) {
      assertFetch(node, request(COMPACTED, 0), 10, "b1", "a2", "c8");
      FetchRequest.Builder inGap = request(COMPACTED, 3);
      inGap.getPartitionsBuilder(0).setUntilOffset(6);
      assertFetch(node, inGap, 6);
    }
    assertThat(commit("compacted", COMPACTED, 0).lagRecords()).isEqualTo(3);
    assertThat(admin.cutBefore(Cut.of(Map.of(COMPACTED, 10L)), 2).offset(COMPACTED)).isEqualTo(2);
  }

  @Test
  void aCopyResumesBehindAnotherProducersOpenTransaction() {
    TopicPartition target = new TopicPartition("target", 0);
    admin.createTopic(
        target.topic(), 1, TopicSettings.DEFAULTS, CleanupSettings.of(CleanupPolicy.COMPACT));
    try (var producer = TransactionalProducer.open(config, "target", OPEN_MAX)) {
      Transaction open = send(producer, target, "x0");
      assertThat(copy(target, 5)).isEqualTo(2);
      assertThat(copy(target, 9)).isEqualTo(1);
      open.abort();
    }
    assertThat(copy(target, 9)).isZero();
    eventually()
        .until(() -> admin.cut(List.of(target.topic()), new LogPosition.End()).offset(target) == 5);
    assertThat(consumeAll(config, target, 5)).containsExactly("a0", "b4", "c5");
  }

  private static long copy(TopicPartition target, long until) {
    ReplayRange range =
        ReplayRange.between(Cut.of(Map.of(MIXED, 0L)), Cut.of(Map.of(MIXED, until)));
    try (ReplayCopy copy = ReplayCopy.open(config, target.topic(), "copy");
        Replay replay = Replay.open(config, copy.remaining(range))) {
      replay.forEachRemaining(copy::add);
      copy.flush();
      return copy.copied();
    }
  }

  /** A lag is unknown while the leadership moves. */
  private static GroupPartition commit(String group, TopicPartition partition, long offset) {
    admin.commitOffsets(group, List.of(new CommittedOffset(partition, offset, null, "", 0)));
    return eventually()
        .until(
            () -> admin.describeGroup(group).partitions().getFirst(),
            each -> each.lagMillis() != null);
  }

  private static List<String> consumeAll(
      ClientConfig settings, TopicPartition partition, long end) {
    try (Consumer consumer = Consumer.open(settings, null)) {
      consumer.assign(List.of(partition));
      consumer.stopAtEnd();
      List<ConsumedRecord> records = new ArrayList<>();
      while (!consumer.atEnd()) {
        records.addAll(consumer.poll(Duration.ofSeconds(1)));
      }
      assertThat(consumer.position(partition)).isEqualTo(end);
      return values(records);
    }
  }

  /** Decodes as an old client does. Only a fetch that has failed is repeated. */
  private static void assertFetch(
      ManagedChannel node, FetchRequest.Builder request, long end, String... expected) {
    List<FetchResponse> responses =
        eventually().until(() -> fetch(node, request.build()), all -> !all.getLast().hasError());
    List<String> values = new ArrayList<>();
    long position = request.getPartitions(0).getOffset();
    for (FetchResponse response : responses) {
      for (RecordBatch batch : RecordBatch.split(response.getBatches().asReadOnlyByteBuffer())) {
        batch
            .records(RecordBatch.UNCOMPRESSED_BYTES_MAX)
            .forEach(each -> values.add(new String(each.value(), UTF_8)));
        position = batch.nextOffset();
      }
      response
          .getRecords()
          .getRecordsList()
          .forEach(each -> values.add(each.getValue().toStringUtf8()));
      position = Math.max(position, response.getNextOffset());
    }
    assertThat(values).containsExactly(expected);
    assertThat(position).isGreaterThanOrEqualTo(end);
    assertThat(responses.getLast().hasEndReached()).isTrue();
  }

  private static List<FetchResponse> fetch(ManagedChannel node, FetchRequest request) {
    List<FetchResponse> responses = new ArrayList<>();
    LogServiceGrpc.newBlockingStub(node)
        .withDeadlineAfter(1, TimeUnit.MINUTES)
        .fetch(request)
        .forEachRemaining(responses::add);
    return responses;
  }

  private static FetchRequest.Builder request(TopicPartition partition, long offset) {
    return FetchRequest.newBuilder()
        .addPartitions(FetchPartition.newBuilder().setTopic(partition.topic()).setOffset(offset));
  }

  private static Transaction send(
      TransactionalProducer producer, TopicPartition partition, String... values) {
    Transaction transaction = producer.begin();
    for (String value : values) {
      var _ = transaction.send(record(partition, value));
    }
    transaction.flush();
    return transaction;
  }

  private static ProducerRecord record(TopicPartition partition, String value) {
    return ProducerRecord.of(
        partition.topic(), value.substring(0, 1).getBytes(UTF_8), value.getBytes(UTF_8));
  }

  private static List<String> values(List<ConsumedRecord> records) {
    return records.stream().map(each -> new String(each.record().value(), UTF_8)).toList();
  }

  private static ClientConfig uncommitted() {
    return config.toBuilder().isolation(Isolation.READ_UNCOMMITTED).build();
  }

  private static ConditionFactory eventually() {
    return await().atMost(Duration.ofMinutes(2)).pollDelay(Duration.ZERO).pollInSameThread();
  }
}
