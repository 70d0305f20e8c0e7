package dev.funes.server.access;

import static dev.funes.server.access.SecureClients.WAIT_MAX;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.funes.client.CleanupPolicy;
import dev.funes.client.CleanupSettings;
import dev.funes.client.Producer;
import dev.funes.client.ProducerRecord;
import dev.funes.client.TopicSettings;
import dev.funes.cluster.PartitionId;
import dev.funes.log.PartitionLog;
import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.ErrorCode;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.LogServiceGrpc;
import dev.funes.proto.v1.ProduceRequest;
import dev.funes.proto.v1.ProduceResponse;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.TransactionServiceGrpc;
import dev.funes.proto.v1.TransactionServiceGrpc.TransactionServiceBlockingStub;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import dev.funes.server.grpc.transport.ErrorMapping;
import dev.funes.server.testing.FunesCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactional batches over gRPC. Each partition has one replica, so one node must forward. */
@Tag("cluster")
final class TransactionalProduceTest {
  @RegisterExtension
  static final FunesCluster CLUSTER =
      FunesCluster.ofNodes(2).withReplicationFactor(1).withSecurity();

  private static final Set<ErrorCode> TRANSIENT =
      Set.of(
          ErrorCode.RETRY,
          ErrorCode.UNAVAILABLE,
          ErrorCode.NOT_LEADER,
          ErrorCode.UNKNOWN_OUTCOME,
          ErrorCode.TRANSACTION_ENDING);

  private static SecureClients clients;

  @BeforeAll
  static void grant() {
    clients = new SecureClients(CLUSTER);
    clients.grant("app", "WRITE topic *", "WRITE transactional_id app-*");
    clients.grant("other", "WRITE topic *", "WRITE transactional_id other");
  }

  @AfterAll
  static void close() {
    clients.close();
  }

  @Test
  void pipelinedBatchesKeepTheirOrderInEveryPartition() {
    int partitions = 8;
    int batches = 4;
    clients.admin().createTopic("wide", partitions, TopicSettings.DEFAULTS);
    ProducerEpoch producer = init("app-wide");
    List<ProduceRequest.Builder> requests = new ArrayList<>();
    for (int i = 0; i < partitions * batches; i++) {
      requests.add(
          request("wide", "app-wide", producer, i / partitions).setPartition(i % partitions));
    }

    List<ProduceResponse> responses = send("app", 1, requests);

    for (int i = 0; i < responses.size(); i++) {
      assertThat(responses.get(i).hasAppended()).as("%s", responses.get(i)).isTrue();
      assertThat(responses.get(i).getAppended().getBaseOffset()).isEqualTo(i / partitions);
      assertThat(log("wide", i % partitions).stableOffset()).isZero();
    }
    end("app-wide", producer, true);
    for (int partition = 0; partition < partitions; partition++) {
      awaitStableEnd(log("wide", partition), batches + 1);
    }
  }

  @Test
  void aBatchOfAnEndedTransactionGetsTheReasonAndIsNotWritten() {
    clients.admin().createTopic("ended", 1, TopicSettings.DEFAULTS);
    ProducerEpoch first = init("app-ended");
    append(request("ended", "app-ended", first, 0));

    ProducerEpoch second = init("app-ended");
    assertRejected("app", request("ended", "app-ended", first, 1), ErrorCode.PRODUCER_FENCED);

    append(request("ended", "app-ended", second, 0));
    AbortTransactionRequest abort =
        AbortTransactionRequest.newBuilder().setTransactionalId("app-ended").build();
    retried(() -> transactions().abortTransaction(abort));
    awaitStableEnd(log("ended", 0), 4);
    assertRejected("app", request("ended", "app-ended", second, 1), ErrorCode.TRANSACTION_ABORTED);

    assertThat(log("ended", 0).endOffset()).isEqualTo(4);
  }

  @Test
  void onlyAPrincipalThatMayWriteTheIdWritesIntoItsOpenSlot() {
    clients.admin().createTopic("guarded", 1, TopicSettings.DEFAULTS);
    ProducerEpoch producer = init("app-guarded");
    append(request("guarded", "app-guarded", producer, 0));
    ProduceRequest.Builder next = request("guarded", "app-guarded", producer, 1);
    ByteBuffer plain =
        batch().withProducer(producer.getProducerId(), (short) producer.getEpoch(), 1);

    assertRejected("other", next, ErrorCode.PERMISSION_DENIED);
    assertRejected(
        "other", next.clone().setTransactionalId("other"), ErrorCode.UNKNOWN_TRANSACTIONAL_ID);
    assertRejected("other", next.clone().clearTransactionalId(), ErrorCode.PERMISSION_DENIED);
    next.setBatch(ByteString.copyFrom(plain));
    assertRejected("other", next.clone().setTransactionalId("other"), ErrorCode.CORRUPT_BATCH);
    assertRejected("other", next.clone().clearTransactionalId(), ErrorCode.PERMISSION_DENIED);

    assertThat(log("guarded", 0).endOffset()).isOne();
  }

  @Test
  void aCompactedTopicRejectsARecordWithoutAKeyAndTheProducerGoesOn() {
    clients
        .admin()
        .createTopic("keyed", 1, TopicSettings.DEFAULTS, CleanupSettings.of(CleanupPolicy.COMPACT));
    ProducerRecord keyed = ProducerRecord.of("keyed", new byte[1], new byte[1]);
    try (Producer producer = Producer.open(clients.config("app"))) {
      producer.send(keyed).join();
      assertThatThrownBy(() -> producer.send(SecureClients.record("keyed")).join())
          .hasMessageContaining("the topic is compacted, so every record needs a key");
      assertThat(producer.send(keyed).join().offset()).isOne();
    }
  }

  private static void append(ProduceRequest.Builder request) {
    ProduceResponse response = send("app", 1, List.of(request)).getFirst();
    assertThat(response.hasAppended()).as("%s", response).isTrue();
  }

  private static void assertRejected(String user, ProduceRequest.Builder request, ErrorCode code) {
    for (int node : List.of(1, 2)) {
      ProduceResponse response = send(user, node, List.of(request)).getFirst();
      assertThat(response.getError().getCode()).as("%s", response).isEqualTo(code);
    }
  }

  /** Sends the requests without waiting, and all of them again after a transient error. */
  private static List<ProduceResponse> send(
      String user, int node, List<ProduceRequest.Builder> requests) {
    return patiently()
        .until(
            () -> sendOnce(user, node, requests),
            responses ->
                responses.stream()
                    .noneMatch(each -> TRANSIENT.contains(each.getError().getCode())));
  }

  private static List<ProduceResponse> sendOnce(
      String user, int node, List<ProduceRequest.Builder> requests)
      throws TextFormat.ParseException {
    RawStream stream =
        new RawStream(
            clients.channel(user, node),
            LogServiceGrpc.getProduceMethod(),
            requests.getFirst().toString());
    for (int i = 1; i < requests.size(); i++) {
      stream.send(requests.get(i).setCorrelationId(i).toString());
    }
    List<ProduceResponse> responses = new ArrayList<>();
    while (responses.size() < requests.size()) {
      responses.add(TextFormat.parse(stream.next(), ProduceResponse.class));
    }
    stream.cancel();
    responses.sort(Comparator.comparingLong(ProduceResponse::getCorrelationId));
    return responses;
  }

  private static ProduceRequest.Builder request(
      String topic, String id, ProducerEpoch producer, int sequence) {
    ByteBuffer batch =
        batch().withTransaction(producer.getProducerId(), (short) producer.getEpoch(), sequence);
    return ProduceRequest.newBuilder()
        .setTopic(topic)
        .setTransactionalId(id)
        .setBatch(ByteString.copyFrom(batch));
  }

  private static RecordBatch batch() {
    RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 1_000);
    builder.append(1, null, "value".getBytes(UTF_8), List.of());
    return RecordBatch.at(builder.build(), 0);
  }

  private static ProducerEpoch init(String id) {
    InitTransactionsRequest request =
        InitTransactionsRequest.newBuilder()
            .setTransactionalId(id)
            .setTimeoutMillis(600_000)
            .build();
    return retried(() -> transactions().initTransactions(request)).getProducer();
  }

  private static void end(String id, ProducerEpoch producer, boolean commit) {
    EndTransactionRequest request =
        EndTransactionRequest.newBuilder()
            .setTransactionalId(id)
            .setProducer(producer)
            .setCommit(commit)
            .build();
    retried(() -> transactions().endTransaction(request));
  }

  private static TransactionServiceBlockingStub transactions() {
    return TransactionServiceGrpc.newBlockingStub(clients.channel("app", 1));
  }

  private static <T> T retried(Callable<T> call) {
    return patiently()
        .ignoreExceptionsMatching(failure -> {
          var error = ErrorMapping.detail(failure);
          return error != null && TRANSIENT.contains(error.getCode());
        })
        .until(call, _ -> true);
  }

  private static void awaitStableEnd(PartitionLog log, long offset) {
    patiently().until(log::stableOffset, stable -> stable == offset);
  }

  private static ConditionFactory patiently() {
    return await().pollDelay(Duration.ZERO).atMost(WAIT_MAX);
  }

  private static PartitionLog log(String topic, int partition) {
    var replica = CLUSTER.node(1).replica();
    PartitionId id = requireNonNull(replica.syncedView().join().topic(topic)).partition(partition);
    return CLUSTER.nodes().stream()
        .map(node -> node.replica().dataGroup(replica.placement().raftGroupOf(id)))
        .filter(Objects::nonNull)
        .map(group -> requireNonNull(group.log(id)))
        .findFirst()
        .orElseThrow();
  }
}
