package dev.funes.server.grpc;

import static dev.funes.proto.v1.TransactionState.TRANSACTION_STATE_ABORTED;
import static dev.funes.proto.v1.TransactionState.TRANSACTION_STATE_COMMITTED;
import static dev.funes.proto.v1.TransactionState.TRANSACTION_STATE_COMMITTING;
import static dev.funes.proto.v1.TransactionState.TRANSACTION_STATE_OPEN;
import static dev.funes.server.grpc.RawTransactions.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.funes.cluster.NodeId;
import dev.funes.cluster.Placement;
import dev.funes.cluster.RaftGroupId;
import dev.funes.proto.v1.DeleteTopicRequest;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.ListTransactionsRequest;
import dev.funes.proto.v1.OffsetServiceGrpc;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.TopicServiceGrpc;
import dev.funes.proto.v1.TransactionAbortReason;
import dev.funes.proto.v1.TransactionState;
import dev.funes.proto.v1.TransactionSummary;
import dev.funes.replication.command.GroupCommand.CloseGroupSlot;
import dev.funes.replication.command.Outcome;
import dev.funes.server.testing.FunesCluster;
import dev.funes.transaction.TransactionEnd;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions through gRPC, on a cluster in which no node has a replica of every Raft group. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class TransactionServiceTest {
  @RegisterExtension
  static final FunesCluster CLUSTER = FunesCluster.ofNodes(3).withReplicationFactor(2);

  private static final int PARTITIONS = 3;
  private static final List<ManagedChannel> CHANNELS = new ArrayList<>();

  @BeforeAll
  static void connect() {
    for (int node = 1; node <= 3; node++) {
      CHANNELS.add(
          Grpc.newChannelBuilder(CLUSTER.address(node), InsecureChannelCredentials.create())
              .build());
    }
  }

  @AfterAll
  static void disconnect() {
    CHANNELS.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void recordsAndOffsetsTakeEffectTogetherThroughAnyNode() {
    create("orders");
    ProducerEpoch aborted = via(1).init("app");
    writeEverywhere("app", aborted, "orders", "aborted");
    via(2).stage("app", aborted, "billing", "orders", 1);
    ProducerEpoch producer = via(2).end("app", aborted, false);
    writeEverywhere("app", producer, "orders", "committed");
    via(3).stage("app", producer, "billing", "orders", 2);

    DescribeTransactionResponse open = via(1).describe("app");
    assertThat(open.getTransaction().getState()).isEqualTo(TRANSACTION_STATE_OPEN);
    assertThat(open.getTransaction().getNumber()).isEqualTo(2);
    assertThat(open.getTopics(0).getPartitionsList()).containsExactly(0, 1, 2);
    assertThat(open.getGroupsList()).containsExactly("billing");
    assertThat(via(1).read("orders", 0)).isEmpty();
    assertThat(via(1).committedOffsets("billing")).isEmpty();

    ProducerEpoch next = via(3).end("app", producer, true);

    assertThat(via(1).end("app", producer, true)).as("a repeated request").isEqualTo(next);
    awaitEverywhere("orders", "committed");
    awaitState("app", TRANSACTION_STATE_COMMITTED);
    assertThat(via(1).committedOffsets("billing")).containsExactly(2L);
    assertRejected(
        () -> via(1).end("app", next, true), "INVALID_TRANSACTION_STATE", "no open transaction");
  }

  @Test
  void aNewInstanceFencesTheOldOneAndAbortsItsTransaction() {
    create("fenced");
    ProducerEpoch old = via(1).init("twin");
    via(1).write("twin", old, "fenced", 0, "old");

    ProducerEpoch current = via(2).init("twin");

    assertRejected(() -> via(1).write("twin", old, "fenced", 1, "old"), "PRODUCER_FENCED", "twin");
    assertRejected(
        () -> via(2).stage("twin", old, "group", "fenced", 1), "PRODUCER_FENCED", "twin");
    assertRejected(() -> via(3).end("twin", old, true), "PRODUCER_FENCED", "twin");
    assertRejected(() -> via(1).init(request("twin").setPrevious(old)), "PRODUCER_FENCED", "twin");
    writeEverywhere("twin", current, "fenced", "new");
    via(2).end("twin", current, true);
    awaitEverywhere("fenced", "new");
  }

  @Test
  void aGroupLeavesItToTheCoordinatorToExplainAClosedSlot() {
    create("overtaken");
    ProducerEpoch producer = via(1).init("late");
    via(1).stage("late", producer, "readers", "overtaken", 0);
    // An abort overtakes offsets that the coordinator has already admitted.
    CloseGroupSlot close =
        new CloseGroupSlot(
            "readers",
            new TransactionEnd(
                producer.getProducerId(), (short) (producer.getEpoch() + 1), 1, false));
    RaftGroupId raftGroup =
        CLUSTER.node(1).replica().placement().raftGroupOfConsumerGroup("readers");
    patiently()
        .until(() ->
            CLUSTER.nodes().stream()
                .map(node -> node.replica().dataGroup(raftGroup))
                .anyMatch(
                    group -> group != null && group.propose(close).join() instanceof Outcome.Done));

    StageOffsetsRequest late = RawTransactions.staging("late", producer, "readers", "overtaken", 0);
    var offsets = OffsetServiceGrpc.newBlockingStub(CHANNELS.getFirst());
    patiently()
        .untilAsserted(() ->
            assertThatThrownBy(() -> offsets.stageOffsets(late))
                .hasMessageContaining("not open in the group")
                .isInstanceOfSatisfying(
                    StatusRuntimeException.class,
                    e -> assertThat(Statuses.error(e).getCode()).isEqualTo(ErrorCode.RETRY)));

    via(1).abort("late", 1);
    assertRejected(
        () -> via(1).stage("late", producer, "readers", "overtaken", 0),
        "TRANSACTION_ABORTED",
        "operator");
  }

  @Test
  void anAbandonedTransactionTimesOutAndItsProducerCanContinue() {
    create("slow");
    ProducerEpoch producer = via(1).init(request("sleeper").setTimeoutMillis(300));
    try {
      via(1).write("sleeper", producer, "slow", 0, "expired");
    } catch (RawTransactions.Rejected e) { // On a busy machine, the timeout may come first.
      assertThat(e).hasMessageStartingWith("TRANSACTION_ABORTED");
    }

    awaitState("sleeper", TRANSACTION_STATE_ABORTED);

    assertThat(via(2).describe("sleeper").getTransaction().getAbortReason())
        .isEqualTo(TransactionAbortReason.TRANSACTION_ABORT_REASON_TIMEOUT);
    assertRejected(() -> via(2).end("sleeper", producer, true), "TRANSACTION_ABORTED", "timed out");
    ProducerEpoch resumed = via(3).init(request("sleeper").setPrevious(producer));
    writeEverywhere("sleeper", resumed, "slow", "in time");
    via(1).end("sleeper", resumed, true);
    awaitEverywhere("slow", "in time");
  }

  @Test
  void anOperatorAbortsATransactionWhoseTopicWasDeleted() {
    create("deleted");
    ProducerEpoch producer = via(1).init("stuck");
    writeEverywhere("stuck", producer, "deleted", "lost");
    DeleteTopicRequest deletion = DeleteTopicRequest.newBuilder().setName("deleted").build();
    patiently()
        .ignoreException(StatusRuntimeException.class)
        .until(() ->
            via(2).describe("stuck").getTopicsCount() == 0
                || TopicServiceGrpc.newBlockingStub(CHANNELS.getFirst()).deleteTopic(deletion)
                    == null);
    assertRejected(() -> via(2).abort("stuck", 2), "INVALID_TRANSACTION_STATE", "another number");

    via(3).abort("stuck", 1);

    awaitState("stuck", TRANSACTION_STATE_ABORTED);
    assertThat(via(1).abort("stuck", 1).getAbortReason())
        .isEqualTo(TransactionAbortReason.TRANSACTION_ABORT_REASON_OPERATOR);
    assertRejected(
        () -> via(1).abort("stuck", 0), "INVALID_TRANSACTION_STATE", "no open transaction");
    assertRejected(() -> via(1).end("stuck", producer, true), "TRANSACTION_ABORTED", "operator");
  }

  @Test
  void aListCoversTheClusterInPages() {
    create("listed");
    List<ProducerEpoch> producers =
        Stream.of("a", "b", "c", "d", "é").map(name -> via(1).init("list-" + name)).toList();
    via(1).write("list-c", producers.get(2), "listed", 0, "open");

    assertThat(via(1).list(listed().setLimit(2))).containsExactly("list-a", "list-b", "...");
    assertThat(via(2).list(listed().setLimit(3).setAfter("list-b")))
        .containsExactly("list-c", "list-d", "list-é");
    assertThat(via(3).list(listed().addStates(TRANSACTION_STATE_OPEN))).containsExactly("list-c");
    assertThat(via(3).list(listed().addProducerIds(producers.get(3).getProducerId())))
        .containsExactly("list-d");
    assertThat(via(3).list(listed().setOpenMillisMin(3_600_000))).isEmpty();
    patiently().until(() -> via(3).list(listed().setOpenMillisMin(1)).equals(List.of("list-c")));
  }

  @Test
  void badInputNamesItsFieldAndStoresNothing() {
    ProducerEpoch any = ProducerEpoch.getDefaultInstance();
    for (String id : List.of("", "bad\n", "bad".repeat(342))) {
      assertRejected(
          () -> via(1).init(id), "INVALID_ARGUMENT transactional_id", "transactional_id must");
    }
    assertRejected(
        () -> via(1).init(request("bad").setTimeoutMillis(3_600_001)),
        "INVALID_ARGUMENT timeout_millis",
        "3600000");
    assertRejected(
        () -> via(1).init(request("bad").setTimeoutMillis(-1)),
        "INVALID_ARGUMENT timeout_millis",
        "negative");
    assertRejected(
        () -> via(1).end("bad", any.toBuilder().setEpoch(65_536).build(), true),
        "INVALID_ARGUMENT producer.epoch",
        "65536");
    assertRejected(() -> via(1).list(listed().setLimit(1_001)), "INVALID_ARGUMENT limit", "1000");
    assertRejected(() -> via(1).end("bad", any, false), "UNKNOWN_TRANSACTIONAL_ID", "bad");
    assertRejected(() -> via(2).describe("bad"), "UNKNOWN_TRANSACTIONAL_ID", "does not exist");
    assertRejected(() -> via(3).abort("bad", 0), "UNKNOWN_TRANSACTIONAL_ID", "does not exist");

    assertThat(via(1).list(listed().setIdPrefix("bad"))).isEmpty();
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aDecisionIsDeliveredAfterItsCoordinatorWasKilled() {
    create("torn");
    Placement placement = CLUSTER.node(1).replica().placement();
    List<NodeId> coordinators =
        placement.replicas(placement.raftGroupOfTransactionalId("survivor"));
    int bystander = 1 + 2 + 3 - coordinators.stream().mapToInt(NodeId::value).sum();
    RawTransactions calls = via(coordinators.getFirst().value());
    ProducerEpoch producer = calls.init("survivor");
    writeEverywhere("survivor", producer, "torn", "decided");

    CLUSTER.kill(bystander); // Some participants lose their quorum, but the coordinator does not.
    ProducerEpoch next = calls.end("survivor", producer, true);
    TransactionSummary decided = calls.describe("survivor").getTransaction();
    assertThat(decided.getState()).isEqualTo(TRANSACTION_STATE_COMMITTING);
    CLUSTER.kill(decided.getCoordinatorId());
    CLUSTER.restart(bystander);
    CLUSTER.restart(decided.getCoordinatorId());

    CHANNELS.forEach(ManagedChannel::resetConnectBackoff);
    patiently()
        .until(() ->
            CHANNELS.stream()
                .allMatch(channel -> channel.getState(true) == ConnectivityState.READY));
    awaitEverywhere("torn", "decided");
    awaitState("survivor", TRANSACTION_STATE_COMMITTED);
    assertThat(calls.end("survivor", producer, true)).isEqualTo(next);
    calls.write("survivor", next, "torn", 0, "the next transaction");
  }

  private static RawTransactions via(int node) {
    return new RawTransactions(CHANNELS.get(node - 1));
  }

  private static void create(String topic) {
    TestTopics.create(CHANNELS.getFirst(), topic, PARTITIONS);
  }

  private static InitTransactionsRequest.Builder request(String id) {
    return InitTransactionsRequest.newBuilder().setTransactionalId(id);
  }

  private static ListTransactionsRequest.Builder listed() {
    return ListTransactionsRequest.newBuilder().setIdPrefix("list-");
  }

  private static void writeEverywhere(
      String id, ProducerEpoch producer, String topic, String value) {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      via(partition + 1).write(id, producer, topic, partition, value);
    }
  }

  private static void awaitEverywhere(String topic, String value) {
    IntStream.range(0, PARTITIONS)
        .forEach(partition ->
            patiently()
                .untilAsserted(
                    () -> assertThat(via(1).read(topic, partition)).containsExactly(value)));
  }

  private static void awaitState(String id, TransactionState state) {
    patiently().until(() -> via(2).describe(id).getTransaction().getState(), state::equals);
  }

  private static void assertRejected(ThrowingCallable call, String codeAndField, String text) {
    assertThatThrownBy(call)
        .isInstanceOf(RawTransactions.Rejected.class)
        .hasMessageStartingWith(codeAndField)
        .hasMessageContaining(text);
  }
}
