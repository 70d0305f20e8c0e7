package dev.funes.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.funes.record.Compression;
import dev.funes.record.Header;
import dev.funes.record.LogRecord;
import dev.funes.record.Murmur2;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProducerTest {
  private FakeCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = FakeCluster.start(2).topic("orders", 6);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /**
   * Connects once. The first connection can exceed a short timeout, and a client that has never
   * reached a node fails fast.
   */
  private void connect(Producer producer) {
    cluster.topic("met", 1);
    await()
        .until(() ->
            producer
                .send(ProducerRecord.of("met", null, null))
                .handle((_, failure) -> failure == null)
                .get());
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void writesRecordsAndReturnsTheirPositions(Compression compression) throws Exception {
    List<Header> headers = List.of(new Header("source", bytes("test")), new Header("none", null));

    RecordPosition position;
    try (Producer producer = Producer.open(cluster.config().compression(compression).build())) {
      position =
          producer
              .send(new ProducerRecord("orders", 3, bytes("k"), bytes("v"), headers, 1234))
              .get();
      producer.send(new ProducerRecord("orders", 3, null, null, List.of(), 1235)).get();
    }

    assertThat(position).isEqualTo(new RecordPosition("orders", 3, 0, 1234));
    assertThat(cluster.existing("orders", 3).records())
        .containsExactly(
            new LogRecord(0, 1234, bytes("k"), bytes("v"), headers),
            new LogRecord(1, 1235, null, null, List.of()));
  }

  @Test
  void partitionsByKeyHash() throws Exception {
    try (Producer producer = Producer.open(cluster.config().build())) {
      for (int i = 0; i < 100; i++) {
        byte[] key = bytes("customer-" + i);
        CompletableFuture<RecordPosition> sent =
            producer.send(ProducerRecord.of("orders", key, null));

        assertThat(sent.get().partition()).isEqualTo(Murmur2.partition(key, 6));
      }
    }
  }

  @Test
  void batchesKeylessRecordsAndStillUsesSeveralPartitions() {
    try (Producer producer =
        Producer.open(cluster.config().linger(Duration.ofMillis(50)).batchBytes(2048).build())) {
      for (int i = 0; i < 6_000; i++) {
        var _ = producer.send(ProducerRecord.of("orders", null, bytes("value-" + i)));
      }
    }

    int requests = cluster.nodes.stream().mapToInt(node -> node.produceRequests.get()).sum();
    assertThat(requests).isLessThan(200);
    long used =
        cluster.partitions.values().stream().filter(partition -> partition.endOffset() > 0).count();
    assertThat(used).isGreaterThanOrEqualTo(2); // three runs of 16 batches
  }

  @Test
  void spreadsRareRecordsWithoutAKeyOverThePartitions() throws Exception {
    List<Integer> partitions = new ArrayList<>();
    try (Producer producer = Producer.open(cluster.config().build())) {
      for (int i = 0; i < 6; i++) {
        partitions.add(
            producer.send(ProducerRecord.of("orders", null, bytes("job"))).get().partition());
        Thread.sleep(60);
      }
    }

    for (int i = 2; i < partitions.size(); i++) { // the first move may come after the second one
      assertThat(partitions.get(i))
          .isNotEqualTo(partitions.get(i - 1))
          .isIn(partitions.get(i - 1) + 1, 0);
    }
  }

  @Test
  void setsOneFollowsOnBatchesThatAreSentTogether() {
    List<Boolean> follows = new CopyOnWriteArrayList<>();
    cluster.faults =
        request -> {
          follows.add(request.getOneFollows());
          return Fault.NONE;
        };
    try (Producer producer =
        Producer.open(cluster.config().linger(Duration.ofSeconds(60)).build())) {
      for (int partition = 0; partition < 3; partition++) {
        var _ =
            producer.send(
                new ProducerRecord("orders", partition, null, null, List.of(), ProducerRecord.NOW));
      }
      producer.flush();
    }

    assertThat(follows).containsExactly(true, true, false);
  }

  @Test
  void goesStraightToTheLeader() throws Exception {
    cluster.moveLeader();

    try (Producer producer = Producer.open(cluster.config().build())) {
      producer.send(ProducerRecord.of("orders", bytes("a"), null)).get();
      cluster.moveLeader();
      producer.send(ProducerRecord.of("orders", bytes("a"), null)).get(); // is forwarded
      producer.send(ProducerRecord.of("orders", bytes("a"), null)).get();
    }

    assertThat(cluster.nodes.get(1).produceRequests.get()).isEqualTo(2);
    assertThat(cluster.nodes.get(0).produceRequests.get()).isEqualTo(1);
  }

  @Test
  void failsOverWhenTheLeaderIsLost() throws Exception {
    try (Producer producer = Producer.open(cluster.config().build())) {
      producer.send(ProducerRecord.of("orders", bytes("a"), bytes("1"))).get();
      cluster.leader().stop();
      cluster.moveLeader();

      assertThat(producer.send(ProducerRecord.of("orders", bytes("a"), bytes("2"))).get().offset())
          .isEqualTo(1);
    }
  }

  @Test
  void outlivesItsOnlyBootstrapNode() throws Exception {
    String told = cluster.leader().address().toString();
    try (Producer producer = Producer.open(cluster.config().servers(told).build())) {
      producer.send(ProducerRecord.of("orders", bytes("a"), bytes("1"))).get();
      cluster.leader().stop();
      cluster.moveLeader();

      assertThat(producer.send(ProducerRecord.of("orders", bytes("a"), bytes("2"))).get().offset())
          .isEqualTo(1);
    }
  }

  @Test
  void failsARecordOverTheLimitAloneAndNamesTheLimit() throws Exception {
    try (Producer producer = Producer.open(cluster.config().recordBytesMax(1 << 20).build())) {
      var before = producer.send(ProducerRecord.of("orders", bytes("a"), bytes("1")));
      var tooLarge = producer.send(ProducerRecord.of("orders", bytes("a"), new byte[1 << 20]));
      var largest =
          producer.send(ProducerRecord.of("orders", bytes("a"), new byte[(1 << 20) - 20]));
      var after = producer.send(ProducerRecord.of("orders", bytes("a"), bytes("2")));

      FunesException failure = failure(tooLarge);
      assertThat(failure.code()).isEqualTo(ErrorCode.RECORD_TOO_LARGE);
      assertThat(failure).hasMessageContaining("1048576 bytes (recordBytesMax)");
      assertThat(failure.limit()).isEqualTo(1 << 20);
      assertThat(before.get().offset()).isEqualTo(0);
      assertThat(largest.get().offset()).isEqualTo(1);
      assertThat(after.get().offset()).isEqualTo(2);
    }
  }

  @Test
  void runsCallbacksInOffsetOrderAndSurvivesOneThatThrows() {
    List<String> told = new ArrayList<>();
    SendCallback note =
        (position, failure) ->
            told.add(
                position != null
                    ? "offset " + position.offset()
                    : Objects.requireNonNull(failure).code().name());
    try (Producer producer = Producer.open(cluster.config().build())) {
      producer.send(ProducerRecord.of("orders", bytes("a"), bytes("1")), note);
      producer.flush();
      producer.send(ProducerRecord.of("orders", bytes("a"), new byte[33 << 20]), note);
      producer.send(
          ProducerRecord.of("orders", bytes("a"), bytes("2")),
          (position, failure) -> {
            throw new IllegalStateException("by the test");
          });
      producer.send(ProducerRecord.of("orders", bytes("a"), bytes("3")), note);
      producer.flush();
    }

    assertThat(told).containsExactly("offset 0", "RECORD_TOO_LARGE", "offset 2");
  }

  @Test
  void failsForAnUnknownTopicOrPartition() throws Exception {
    try (Producer producer = Producer.open(cluster.config().build())) {
      assertThat(failure(producer.send(ProducerRecord.of("nothing", null, null))).code())
          .isEqualTo(ErrorCode.UNKNOWN_TOPIC);
      FunesException failure =
          failure(
              producer.send(
                  new ProducerRecord("orders", 6, null, null, List.of(), ProducerRecord.NOW)));
      assertThat(failure.code()).isEqualTo(ErrorCode.UNKNOWN_PARTITION);
      assertThat(failure).hasMessage("topic orders has partitions 0 to 5, not 6");
    }
  }

  @Test
  void aPermanentFailureDoesNotBlockLaterBatches() throws Exception {
    cluster.faults =
        request ->
            request.getBatch().toStringUtf8().contains("poison") ? Fault.CORRUPT : Fault.NONE;
    List<CompletableFuture<RecordPosition>> sent = new ArrayList<>();

    try (Producer producer = Producer.open(cluster.config().batchBytes(1024).build())) {
      for (int i = 0; i < 300; i++) {
        String value = (i == 120 || i == 121 ? "poison-" : "value-") + i + "-".repeat(400);
        sent.add(producer.send(ProducerRecord.of("orders", bytes("a"), bytes(value))));
      }
      producer.flush();
    }

    int failed = 0;
    long offset = 0;
    for (CompletableFuture<RecordPosition> each : sent) {
      if (each.isCompletedExceptionally()) {
        failed++;
        assertThat(failure(each).code()).isEqualTo(ErrorCode.CORRUPT_BATCH);
      } else {
        assertThat(each.get().offset()).isEqualTo(offset++);
      }
    }
    assertThat(failed).isBetween(2, 80); // the poisoned ones and what shared their batches
    assertThat(cluster.existing("orders", Murmur2.partition(bytes("a"), 6)).endOffset())
        .isEqualTo(offset);
  }

  @Test
  void replacesAnExpiredProducerId() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    cluster.faults =
        request -> requests.incrementAndGet() == 3 ? Fault.FORGET_PRODUCER : Fault.NONE;

    try (Producer producer = Producer.open(cluster.config().linger(Duration.ZERO).build())) {
      for (int i = 0; i < 5; i++) {
        assertThat(producer.send(ProducerRecord.of("orders", bytes("a"), null)).get().offset())
            .isEqualTo(i);
      }
    }

    assertThat(cluster.lastProducerId.get()).isEqualTo(2);
  }

  @Test
  void timesOutWhileTheBufferIsFullAndThenRecovers() throws Exception {
    cluster.faults = request -> Fault.BUSY;
    ClientConfig config =
        cluster
            .config()
            .bufferBytes(1 << 20)
            .maxBlock(Duration.ofMillis(50))
            .linger(Duration.ZERO)
            .build();

    try (Producer producer = Producer.open(config)) {
      List<CompletableFuture<RecordPosition>> taken = new ArrayList<>();
      CompletableFuture<RecordPosition> last;
      do {
        last = producer.send(ProducerRecord.of("orders", bytes("a"), new byte[10_000]));
        taken.add(last);
      } while (!last.isCompletedExceptionally());

      assertThat(failure(last).code()).isEqualTo(ErrorCode.TIMEOUT);
      assertThat(failure(last)).hasMessageContaining("1048576 bytes (bufferBytes)");
      assertThat(taken).hasSizeBetween(80, 110);

      cluster.faults = request -> Fault.NONE;
      producer.flush();
      taken.removeLast();
      assertThat(taken).allMatch(future -> !future.isCompletedExceptionally());
    }
  }

  @Test
  void reportsTheFailureThatDelaysRecords() throws Exception {
    cluster.faults = request -> Fault.BUSY;

    try (Producer producer = Producer.open(cluster.config().build())) {
      assertThat(producer.trouble()).isEmpty();
      List<CompletableFuture<RecordPosition>> waiting =
          List.of(
              producer.send(ProducerRecord.of("orders", null, bytes("gathered"))),
              producer.appendAtomically(
                  new TopicPartition("orders", 0),
                  List.of(ProducerRecord.of("orders", null, bytes("whole")))));
      await().until(() -> producer.trouble().isPresent());
      assertThat(producer.trouble().orElseThrow().code()).isEqualTo(ErrorCode.RETRY);
      assertThat(producer.trouble().orElseThrow()).hasMessage("busy");

      cluster.faults = request -> Fault.NONE;
      for (CompletableFuture<RecordPosition> each : waiting) {
        each.get();
      }
      await().until(() -> producer.trouble().isEmpty());
    }
  }

  @Test
  void reportsWhyRecordsCannotBeSent() throws Exception {
    try (Producer producer = Producer.open(cluster.config().build())) {
      connect(producer);
      assertThat(producer.trouble()).isEmpty();
      cluster.close();

      CompletableFuture<RecordPosition> lost =
          producer.send(ProducerRecord.of("met", null, bytes("late")));
      await().until(() -> producer.trouble().isPresent());
      assertThat(lost).isNotDone();
      producer.close(Duration.ZERO);
    }
  }

  @Test
  void reportsAnUnresponsiveNodeBeforeTheRequestTimeout() throws Exception {
    cluster.faults = request -> Fault.WRITTEN_SILENCE;
    ClientConfig config = cluster.config().requestTimeout(Duration.ofMinutes(1)).build();

    try (Producer producer = Producer.open(config)) {
      CompletableFuture<RecordPosition> waiting =
          producer.send(ProducerRecord.of("orders", null, bytes("a")));

      await().until(() -> producer.trouble().isPresent());
      assertThat(producer.trouble().orElseThrow())
          .hasMessageContaining("has not responded for 2 s");
      assertThat(waiting).isNotDone();
      producer.close(Duration.ZERO);
    }
  }

  @Test
  void stopsReportingAMissingProducerIdOnceItArrives() throws Exception {
    cluster.producerIdMillis = 4_000;
    cluster.faults = request -> Fault.WRITTEN_SILENCE;
    ClientConfig config = cluster.config().requestTimeout(Duration.ofMinutes(1)).build();

    try (Producer producer = Producer.open(config)) {
      var _ = producer.send(ProducerRecord.of("orders", null, bytes("a")));

      for (String trouble : List.of("no producer id", "has not responded")) {
        await()
            .untilAsserted(() ->
                assertThat(producer.trouble())
                    .hasValueSatisfying(why -> assertThat(why).hasMessageContaining(trouble)));
      }
      producer.close(Duration.ZERO);
    }
  }

  @Test
  @Timeout(60)
  void givesUpAfterTheDeliveryTimeoutAndSaysWhy() throws Exception {
    try (Producer warmUp = Producer.open(cluster.config().build())) {
      connect(warmUp); // A JVM's first connection takes longer than the timeout below.
    }
    cluster.faults = request -> Fault.BUSY;
    ClientConfig config = cluster.config().deliveryTimeout(Duration.ofMillis(300)).build();

    try (Producer producer = Producer.open(config)) {
      FunesException failure =
          failure(producer.send(ProducerRecord.of("orders", bytes("a"), bytes("late"))));
      assertThat(failure.code()).isEqualTo(ErrorCode.RETRY);
      assertThat(failure).hasMessageContaining("within 300 ms: busy");

      cluster.faults = request -> Fault.NONE;
      producer.send(ProducerRecord.of("orders", bytes("a"), bytes("next"))).get();
    }

    assertThat(cluster.existing("orders", Murmur2.partition(bytes("a"), 6)).records())
        .extracting(record -> new String(record.value(), UTF_8))
        .containsExactly("next");
  }

  @Test
  void failsAsUnreachableWithTheAddressesWhenNoNodeIsThere() throws Exception {
    cluster.close();

    try (Producer producer = Producer.open(cluster.config().build())) {
      FunesException failure = failure(producer.send(ProducerRecord.of("orders", null, null)));

      assertThat(failure.code()).isEqualTo(ErrorCode.UNREACHABLE);
      for (FakeNode node : cluster.nodes) {
        assertThat(failure).hasMessageContaining(node.address().toString());
      }
    }
  }

  /** Such nodes may only be busy, so even a new producer retries for the delivery timeout. */
  @Test
  @Timeout(60)
  void keepsRetryingBootstrapNodesThatTimeOut() throws Exception {
    Duration requestTimeout = Duration.ofMillis(100);
    Duration deliveryTimeout = requestTimeout.multipliedBy(20);
    cluster.close();
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      List<ServerAddress> servers = new ArrayList<>();
      cluster.nodes.forEach(node -> servers.add(node.address()));
      servers.add(new ServerAddress("127.0.0.1", silent.getLocalPort()));
      ClientConfig config =
          ClientConfig.builder()
              .servers(servers)
              .requestTimeout(requestTimeout)
              .deliveryTimeout(deliveryTimeout)
              .build();
      long begin = System.nanoTime();
      try (Producer producer = Producer.open(config)) {
        FunesException failure = failure(producer.send(ProducerRecord.of("orders", null, null)));

        assertThat(Duration.ofNanos(System.nanoTime() - begin))
            .as(failure.getMessage())
            .isGreaterThan(deliveryTimeout.dividedBy(2));
      }
    }
  }

  @Test
  @Timeout(60)
  void findsATopicAfterTheClusterWasWithoutALeaderForLongerThanARequest() throws Exception {
    Duration requestTimeout = Duration.ofMillis(100);
    ClientConfig config = cluster.config().requestTimeout(requestTimeout).build();
    int rejections = 1_000_000;

    try (Producer producer = Producer.open(config)) {
      connect(producer);
      cluster.unavailable.set(rejections);
      long started = System.nanoTime();
      CompletableFuture<RecordPosition> sent = sendOnAnotherThread(producer);
      await()
          .until(() ->
              cluster.unavailable.get() < rejections
                  && System.nanoTime() - started > 4 * requestTimeout.toNanos());
      assertThat(sent).isNotDone();
      cluster.unavailable.set(0);

      assertThat(sent.get().offset()).isZero();
    }
  }

  private static CompletableFuture<RecordPosition> sendOnAnotherThread(Producer producer) {
    CompletableFuture<RecordPosition> sent = new CompletableFuture<>();
    Thread.startVirtualThread(() -> {
      try {
        sent.complete(producer.send(ProducerRecord.of("orders", bytes("a"), null)).join());
      } catch (RuntimeException e) {
        sent.completeExceptionally(e);
      }
    });
    return sent;
  }

  @Test
  @Timeout(60)
  void findsANewTopicAfterAnOutageLongerThanTheRequestTimeout() throws Exception {
    Duration requestTimeout = Duration.ofMillis(200);
    ClientConfig config = cluster.config().requestTimeout(requestTimeout).build();

    try (Producer producer = Producer.open(config)) {
      connect(producer);
      cluster.stopNodes();
      long started = System.nanoTime();
      CompletableFuture<RecordPosition> sent = sendOnAnotherThread(producer);
      await().until(() -> System.nanoTime() - started > 4 * requestTimeout.toNanos());
      assertThat(sent).isNotDone();
      cluster.restartNodes();

      assertThat(sent.get().offset()).isZero();
    }
  }

  @Test
  void givesUpFindingATopicWhenTheDeliveryTimeoutIsOver() throws Exception {
    ClientConfig config =
        cluster
            .config()
            .requestTimeout(Duration.ofMillis(100))
            .deliveryTimeout(Duration.ofMillis(300))
            .build();

    try (Producer producer = Producer.open(config)) {
      connect(producer);
      cluster.unavailable.set(1_000_000);
      long started = System.nanoTime();
      FunesException failure = failure(producer.send(ProducerRecord.of("orders", null, null)));

      assertThat(CallFailure.isTransient(failure.code())).as(failure.toString()).isTrue();
      // It retries, except in the last tenth of the timeout.
      assertThat(System.nanoTime() - started).isGreaterThan(Duration.ofMillis(200).toNanos());
    }
  }

  @Test
  void reportsTheCauseOfAFailureDuringClose() throws Exception {
    cluster.faults = request -> Fault.BUSY;
    ClientConfig config = cluster.config().deliveryTimeout(Duration.ofMillis(300)).build();
    Producer producer = Producer.open(config);
    CompletableFuture<RecordPosition> sent =
        producer.send(ProducerRecord.of("orders", bytes("a"), null));

    producer.close();

    assertThat(failure(sent).code()).isNotEqualTo(ErrorCode.CLOSED);
  }

  @Test
  void failsWhatIsNotAcknowledgedWhenItIsClosed() throws Exception {
    cluster.faults = request -> Fault.WRITTEN_SILENCE;
    Producer producer = Producer.open(cluster.config().build());
    CompletableFuture<RecordPosition> sent =
        producer.send(ProducerRecord.of("orders", bytes("a"), null));

    producer.close(Duration.ofMillis(50));

    assertThat(failure(sent).code()).isEqualTo(ErrorCode.CLOSED);
    assertThat(failure(producer.send(ProducerRecord.of("orders", bytes("a"), null))).code())
        .isEqualTo(ErrorCode.CLOSED);
  }

  @Test
  void flushWaitsForACallbackThatRunsAlready() throws Exception {
    CountDownLatch called = new CountDownLatch(1);
    AtomicBoolean done = new AtomicBoolean();
    try (Producer producer = Producer.open(cluster.config().build())) {
      producer.send(
          ProducerRecord.of("orders", null, null),
          (position, failure) -> {
            called.countDown();
            new CompletableFuture<Void>().completeOnTimeout(null, 300, MILLISECONDS).join();
            done.set(true);
          });
      called.await();

      producer.flush();

      assertThat(done).isTrue();
    }
  }

  /** Otherwise the caller could commit input offsets whose output was never written. */
  @Test
  void anInterruptedFlushThrows() {
    cluster.faults = request -> Fault.WRITTEN_SILENCE;
    Producer producer = Producer.open(cluster.config().build());
    var _ = producer.send(ProducerRecord.of("orders", bytes("a"), null));

    Thread.currentThread().interrupt();
    try {
      assertThatExceptionOfType(FunesException.class)
          .isThrownBy(producer::flush)
          .satisfies(e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMEOUT));
    } finally {
      assertThat(Thread.interrupted()).isTrue();
      producer.close(Duration.ZERO);
    }
  }

  static FunesException failure(CompletableFuture<?> future) throws InterruptedException {
    try {
      Object value = future.get();
      throw new AssertionError("expected a failure, was " + value);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof FunesException failure) {
        return failure;
      }
      throw new AssertionError("expected a FunesException", e);
    }
  }
}
