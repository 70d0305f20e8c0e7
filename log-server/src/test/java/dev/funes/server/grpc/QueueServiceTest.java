package dev.funes.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.funes.client.Admin;
import dev.funes.client.ClientConfig;
import dev.funes.client.NewQueue;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.proto.v1.DeadLetter;
import dev.funes.proto.v1.Delivery;
import dev.funes.proto.v1.DescribeQueueRequest;
import dev.funes.proto.v1.DescribeQueueResponse;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.ListDeadLettersRequest;
import dev.funes.proto.v1.ListDeadLettersResponse;
import dev.funes.proto.v1.ListQueuesRequest;
import dev.funes.proto.v1.OpenConsumer;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.QueueServiceGrpc.QueueServiceBlockingStub;
import dev.funes.proto.v1.QueueSummary;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.ReceiveRequest;
import dev.funes.proto.v1.SettleRequest;
import dev.funes.proto.v1.SettleResponse.Result;
import dev.funes.proto.v1.Settlement.Action;
import dev.funes.server.testing.FunesCluster;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses queues through one node of three, which leads only some of their partitions. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
final class QueueServiceTest {
  @RegisterExtension static final FunesCluster CLUSTER = FunesCluster.ofNodes(3);

  private static final Map<Integer, ManagedChannel> CHANNELS = new HashMap<>();
  private static Admin admin;
  private static Producer producer;

  @BeforeAll
  static void connect() {
    ClientConfig config = ClientConfig.builder().servers(CLUSTER.addresses()).build();
    admin = Admin.open(config);
    producer = Producer.open(config);
    // A lease that is lost in a later transfer would change delivery counts.
    CLUSTER.awaitPreferredLeaders();
    create("checked", 1);
  }

  @AfterAll
  static void disconnect() {
    producer.close();
    admin.close();
    CHANNELS.values().forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void oneCreditFindsTheRecordsOfEveryPartitionIncludingAnAddedOne() {
    create("spread", 2);
    RawQueueConsumer consumer = consume(1, open("spread", "a"));
    admin.addPartitions("spread", 3);

    int count = 0;
    for (int partition : List.of(1, 0, 2, 1)) {
      consumer.grant(1);
      produce("spread", partition);
      Delivery delivery = consumer.awaitDeliveries(++count).getLast();
      assertThat(delivery.getReceipt().getPartition()).isEqualTo(partition);
      assertThat(settle(2, "spread", Action.ACK, List.of(delivery))).containsOnly(Result.SETTLED);
    }

    admin.queues().delete("spread");
    assertThat(consumer.end()).isEqualTo(ErrorCode.UNKNOWN_QUEUE);
  }

  @Test
  void aResumedHolderKeepsWhatItReceivedAndLeavingReleasesIt() {
    create("resumed", 1);
    RawQueueConsumer first = consume(1, open("resumed", "a")).grant(2);
    produce("resumed", 0);
    Receipt kept = first.awaitDeliveries(1).getFirst().getReceipt();
    produce("resumed", 0);
    first.awaitDeliveries(2);

    RawQueueConsumer second =
        consume(2, open("resumed", "a").setAttempt(1).putReceived(0, kept.getLeaseId())).grant(5);

    assertThat(second.awaitDeliveries(1))
        .map(each -> each.getRecord().getOffset())
        .containsOnly(1L);
    assertThat(first.end()).isEqualTo(ErrorCode.MEMBER_REPLACED);
    assertThat(consume(3, open("resumed", "b").setExclusive(true)).end())
        .isEqualTo(ErrorCode.QUEUE_IN_USE);
    assertThat(second.leave()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    assertThat(receive("resumed", 2)).map(Delivery::getDeliveryCount).containsExactly(2, 2);
  }

  @Test
  void deadLettersRedriveRewindAndPurgeCoverAllPartitions() {
    create("managed", 3);
    CompletableFuture<List<Delivery>> waiting =
        CompletableFuture.supplyAsync(() -> receive("managed", 6));
    produce("managed", 0, 0, 1, 1, 2, 2);
    assertThat(settle(1, "managed", Action.REJECT, waiting.join()))
        .doesNotContain(Result.LEASE_LOST);

    ListDeadLettersRequest.Builder request =
        ListDeadLettersRequest.newBuilder().setQueue("managed").setRecordsMax(3);
    List<String> positions = new ArrayList<>();
    ListDeadLettersResponse page;
    do {
      page = stub(1).listDeadLetters(request.build());
      assertThat(page.getDeadLettersCount()).isLessThanOrEqualTo(3);
      page.getDeadLettersList().stream()
          .map(DeadLetter::getPosition)
          .forEach(at -> positions.add(at.getPartition() + "/" + at.getOffset()));
      request.setFrom(page.getNext());
    } while (page.hasNext());
    assertThat(positions).containsExactly("0/0", "0/1", "1/0", "1/1", "2/0", "2/1");

    admin.queues().redrive("managed");
    assertThat(settle(1, "managed", Action.ACK, receive("managed", 6)))
        .containsOnly(Result.SETTLED);
    assertThat(admin.queues().rewind("managed")).hasSize(3);
    awaitSummary(1, "managed", summary -> summary.getFigures().getReady() == 6);
    admin.queues().purge("managed");
    awaitSummary(1, "managed", summary -> summary.getFigures().getReady() == 0);
  }

  @Test
  void aReceiveThatTheClientCancelsKeepsNoRecord() {
    create("cancelled", 1);
    ReceiveRequest request =
        ReceiveRequest.newBuilder()
            .setQueue("cancelled")
            .setWaitMillis(20_000)
            .setLeaseMillis(3_600_000)
            .build();
    assertThat(
            catchThrowable(
                () -> stub(1).withDeadlineAfter(200, TimeUnit.MILLISECONDS).receive(request)))
        .hasMessageContaining("DEADLINE_EXCEEDED");
    awaitSummary(1, "cancelled", _ -> true); // The node has seen the cancellation by now.

    produce("cancelled", 0);

    assertThat(receive("cancelled", 1)).map(Delivery::getDeliveryCount).containsExactly(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Receive | queue: "a b" | queue
          Receive | queue: "missing" | queue
          Receive | queue: "checked" records_max: 1001 | records_max
          Receive | queue: "checked" wait_millis: -1 | wait_millis
          Receive | queue: "checked" lease_millis: 99 | lease_millis
          Receive | queue: "checked" partitions: -1 | partition
          Receive | queue: "checked" partitions: 1 | partition
          Settle | queue: "checked" settlements {action: ACK} | receipt
          Settle | queue: "checked" settlements {receipt {queue_id: 1}} | action
          Settle | queue: "checked" settlements {receipt {queue_id: 1} action: ACK millis: 5} | millis
          Settle | queue: "checked" settlements {receipt {queue_id: 1} action: NACK millis: 31536000001} | millis
          ListDeadLetters | queue: "checked" from {offset: -1} | offset
          Redrive | queue: "checked" positions {partition: 4} | partition
          RewindQueue | queue: "checked" time_millis: -1 | time_millis
          ListQueues | queues_max: 1001 | queues_max
          CreateQueue | name: "hidden" internal: true | internal
          CreateQueue | name: "funes.route.x" | name
          CreateQueue | name: "spy" topic: "funes.inbox.1" | topic
          """)
  @SuppressWarnings("unchecked") // Every method has protobuf messages.
  void aBadRequestNamesItsField(String name, String text, String field) throws IOException {
    var method =
        (MethodDescriptor<Message, Message>)
            QueueServiceGrpc.getServiceDescriptor().getMethods().stream()
                .filter(each -> name.equals(each.getBareMethodName()))
                .findAny()
                .orElseThrow();
    Message.Builder request =
        ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller())
            .getMessagePrototype()
            .newBuilderForType();
    TextFormat.merge(text, request);

    eventually(() -> {
      Throwable failure =
          catchThrowable(() ->
              ClientCalls.blockingUnaryCall(
                  channel(1), method, CallOptions.DEFAULT, request.build()));
      assertThat(Statuses.error(failure).getField()).isEqualTo(field);
    });
  }

  @Test
  void moreConsumersWaitOnALeaderThanOneConnectionHasStreams() {
    create("crowded", 1);
    int via = awaitDescription(1, "crowded", _ -> true).getPartitions(0).getLeaderNodeId() % 3 + 1;
    ManagedChannel second =
        NettyChannelBuilder.forTarget(CLUSTER.address(via)).usePlaintext().build();
    try {
      List<RawQueueConsumer> consumers =
          IntStream.range(0, 110)
              .mapToObj(i ->
                  new RawQueueConsumer(i < 50 ? channel(via) : second, open("crowded", "c" + i))
                      .grant(1))
              .toList();
      awaitSummary(via, "crowded", summary -> summary.getConsumerCount() == consumers.size());

      produce("crowded", new int[consumers.size()]);

      assertThat(consumers).allSatisfy(each -> assertThat(each.awaitDeliveries(1)).hasSize(1));
      consumers.forEach(RawQueueConsumer::cancel);
    } finally {
      second.shutdownNow();
    }
  }

  @Test
  void aBadStreamEnds() {
    assertThat(consume(1, open("checked", "a\n")).end()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(consume(1, open("checked", "a")).grant(10_001).end())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aConsumerAndItsReceiptsOutliveALeader() {
    create("failover", 3);
    produce("failover", 0, 1, 2);
    var partitions = awaitDescription(1, "failover", _ -> true).getPartitionsList();
    int leader = partitions.getFirst().getLeaderNodeId();
    int via = leader % 3 + 1;
    RawQueueConsumer consumer = consume(via, open("failover", "a")).grant(10);
    List<Delivery> held = consumer.awaitDeliveries(3);

    CLUSTER.kill(leader);

    assertThat(settle(via, "failover", Action.ACK, held)).containsOnly(Result.SETTLED);
    produce("failover", 0, 1, 2);
    assertThat(consumer.awaitDeliveries(6).subList(3, 6))
        .allMatch(each -> each.getRecord().getOffset() == 1 && each.getDeliveryCount() == 1);
    awaitSummary(
        via,
        "failover",
        summary -> summary.getFigures().getAckedTotal() == 3 && summary.getConsumerCount() == 1);

    CLUSTER.kill(via % 3 + 1);
    ListQueuesRequest list = ListQueuesRequest.newBuilder().setTopic("failover").build();
    eventually(() ->
        assertThat(stub(via).listQueues(list).getQueuesList())
            .singleElement()
            .matches(QueueSummary::getIncomplete));
  }

  private static void create(String name, int partitionCount) {
    eventually(() -> {
      var _ =
          catchThrowable(
              () -> admin.queues().create(NewQueue.named(name).withPartitions(partitionCount)));
      assertThat(catchThrowable(() -> admin.queues().describe(name))).isNull();
    });
  }

  private static void produce(String topic, int... partitions) {
    Arrays.stream(partitions)
        .mapToObj(partition ->
            producer.send(
                new ProducerRecord(
                    topic, partition, null, new byte[1], List.of(), ProducerRecord.NOW)))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static OpenConsumer.Builder open(String queue, String holder) {
    return OpenConsumer.newBuilder().setQueue(queue).setHolder(holder).setLeaseMillis(3_600_000);
  }

  private static RawQueueConsumer consume(int node, OpenConsumer.Builder open) {
    return new RawQueueConsumer(channel(node), open);
  }

  private static List<Delivery> receive(String queue, int count) {
    Map<String, Delivery> found = new TreeMap<>();
    ReceiveRequest request =
        ReceiveRequest.newBuilder()
            .setQueue(queue)
            .setRecordsMax(count)
            .setWaitMillis(5_000)
            .build();
    eventually(() -> {
      for (Delivery each : stub(1).receive(request).getDeliveriesList()) {
        found.put(each.getReceipt().getPartition() + "/" + each.getReceipt().getOffset(), each);
      }
      assertThat(found).hasSize(count);
    });
    return List.copyOf(found.values());
  }

  /** Repeats acknowledgements until their results are known. */
  private static List<Result> settle(int node, String queue, Action action, List<Delivery> all) {
    SettleRequest.Builder request = SettleRequest.newBuilder().setQueue(queue);
    all.forEach(
        each -> request.addSettlementsBuilder().setReceipt(each.getReceipt()).setAction(action));
    return await()
        .atMost(Duration.ofSeconds(90))
        .pollDelay(Duration.ZERO)
        .until(
            () -> stub(node).settle(request.build()).getResultsList(),
            results -> action != Action.ACK || !results.contains(Result.UNKNOWN));
  }

  private static void awaitSummary(int node, String queue, Predicate<QueueSummary> condition) {
    var _ = awaitDescription(node, queue, condition);
  }

  private static DescribeQueueResponse awaitDescription(
      int node, String queue, Predicate<QueueSummary> condition) {
    return await()
        .atMost(Duration.ofSeconds(90))
        .pollDelay(Duration.ZERO)
        .until(
            () ->
                stub(node).describeQueue(DescribeQueueRequest.newBuilder().setName(queue).build()),
            found -> !found.getSummary().getIncomplete() && condition.test(found.getSummary()));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofSeconds(90))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(10))
        .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
        .untilAsserted(assertion);
  }

  private static QueueServiceBlockingStub stub(int node) {
    return QueueServiceGrpc.newBlockingStub(channel(node));
  }

  private static synchronized ManagedChannel channel(int node) {
    return CHANNELS.computeIfAbsent(
        node, _ -> NettyChannelBuilder.forTarget(CLUSTER.address(node)).usePlaintext().build());
  }
}
