package dev.funes.gateway.commit;

import static dev.funes.gateway.commit.SimulatedCluster.TOPIC;
import static dev.funes.gateway.commit.SimulatedNode.CLIENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.Retry;
import dev.funes.broker.TransactionalProducer;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.TaskClock;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayException;
import dev.funes.proto.v1.AbortTransactionRequest;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.Receipt;
import dev.funes.proto.v1.Settlement;
import dev.funes.record.Compression;
import dev.funes.record.RecordBatch;
import dev.funes.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs transactions on a simulated cluster, and notes what each has written and was told. */
final class SimulatedClients {
  enum Report {
    NONE,
    COMMITTED,
    ROLLED_BACK,
    IN_DOUBT
  }

  /**
   * One transaction. Its number is also its offset in the queue, and its partition in the group.
   */
  static final class Attempt {
    final int number;

    /** Null for a producer. */
    final SimulatedNode node;

    /** The values of its records. */
    final List<String> values = new ArrayList<>();

    boolean settles;
    boolean commitsOffset;
    boolean wantsCommit;
    ProducerEpoch producer;
    Report report = Report.NONE;
    Throwable failure;

    private Attempt(int number, SimulatedNode node) {
      this.number = number;
      this.node = node;
    }

    @Override
    public String toString() {
      return "transaction %d (%s, %s)".formatted(number, report, failure);
    }
  }

  private static final int PRODUCER_TIMEOUT_MILLIS = 15_000;

  final List<Attempt> attempts = new ArrayList<>();
  private final SimulatedCluster cluster;
  private final Random random;
  private final Retry retry;

  SimulatedClients(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.random;
    this.retry =
        Retry.forMillis(30_000)
            .timedBy(cluster.clock)
            .alsoAfter(failure -> BrokerCalls.failedWith(failure, ErrorCode.TRANSACTION_ENDING));
  }

  /** Uses a {@link NodeTransaction} as {@link ClientCommit} does. It never ends after a crash. */
  CompletableFuture<Attempt> commitOn(
      SimulatedNode node, List<Integer> partitions, OptionalInt queuePartition) {
    Attempt attempt = begin(node);
    var transaction =
        new NodeTransaction(
            node,
            node.ids,
            request -> {
              RecordBatch batch = RecordBatch.at(request.batch().get(), 0);
              attempt.producer =
                  ProducerEpoch.newBuilder()
                      .setProducerId(batch.producerId())
                      .setEpoch(batch.producerEpoch())
                      .build();
              return node.participants.append(request);
            },
            attempt.number);
    List<CompletableFuture<Void>> writes = new ArrayList<>();
    for (int partition : partitions) {
      Supplier<CompletableFuture<Void>> append =
          () -> transaction.append(TOPIC, partition, batch(attempt));
      writes.add(append.get().thenCompose(_ -> cluster.fails(0.2) ? append.get() : pause(node)));
    }
    if (queuePartition.isPresent()) {
      attempt.settles = true;
      var receipt =
          Receipt.newBuilder().setPartition(queuePartition.getAsInt()).setOffset(attempt.number);
      writes.add(
          transaction.stage("jobs", List.of(Settlement.newBuilder().setReceipt(receipt).build())));
    }
    CompletableFuture<Void> prepared = new CompletableFuture<>();
    var _ = Futures.all(writes).whenComplete(Futures.into(prepared));
    if (cluster.fails(0.1)) {
      var closing = new GatewayException(GatewayException.Kind.UNAVAILABLE, "the client has left");
      node.schedule(node.jitter(150_000_000), () -> prepared.completeExceptionally(closing));
    }
    return prepared
        .thenCompose(_ -> {
          attempt.wantsCommit = true;
          return transaction.commit();
        })
        .thenApply(_ -> Report.COMMITTED)
        .exceptionallyCompose(failure -> {
          attempt.failure = cluster.checked(failure);
          return transaction
              .abort()
              .thenApply(_ -> transaction.mayBeCommitted() ? Report.IN_DOUBT : Report.ROLLED_BACK);
        })
        .thenApply(report -> {
          attempt.report = report;
          return attempt;
        });
  }

  /** Starts an instance of a producer, which fences the previous one. */
  CompletableFuture<TransactionalProducer> init(String id) {
    var request =
        InitTransactionsRequest.newBuilder()
            .setTransactionalId(id)
            .setTimeoutMillis(PRODUCER_TIMEOUT_MILLIS)
            .build();
    return send(node -> node.coordinator.operations().init(CLIENT, request))
        .thenApply(response -> producer(id, response.getProducer()));
  }

  /** Runs a transaction of a producer, and completes with its next epoch. */
  CompletableFuture<TransactionalProducer> produce(
      TransactionalProducer producer, List<Integer> partitions) {
    Attempt attempt = begin(null);
    attempt.commitsOffset = true;
    String id = producer.transactionalId();
    return send(node -> node.participants.stageOffset(producer, attempt.number))
        .thenCompose(_ ->
            Futures.all(partitions.stream().map(each -> append(attempt, producer, each)).toList()))
        .thenCompose(_ -> pause(cluster.clock))
        .handle((_, failure) -> cluster.checked(failure) == null && !cluster.fails(0.1))
        .thenCompose(commit -> {
          attempt.wantsCommit = commit;
          var request =
              EndTransactionRequest.newBuilder()
                  .setTransactionalId(id)
                  .setProducer(
                      ProducerEpoch.newBuilder()
                          .setProducerId(producer.producerId())
                          .setEpoch(producer.epoch()))
                  .setCommit(commit)
                  .build();
          return send(node -> node.coordinator.operations().end(CLIENT, request));
        })
        .whenComplete((_, failure) -> {
          attempt.failure = cluster.checked(failure);
          if (failure == null) {
            attempt.report = attempt.wantsCommit ? Report.COMMITTED : Report.ROLLED_BACK;
          } else {
            attempt.report =
                BrokerCalls.failedWith(failure, ErrorCode.UNKNOWN_OUTCOME)
                    ? Report.IN_DOUBT
                    : Report.ROLLED_BACK;
          }
        })
        .thenApply(response -> producer(id, response.getProducer()));
  }

  /** Aborts whichever transaction of the id is open, as an operator does. */
  CompletableFuture<?> abort(String id) {
    var request = AbortTransactionRequest.newBuilder().setTransactionalId(id).build();
    return send(node -> node.coordinator.operations().abort(CLIENT, request));
  }

  private CompletableFuture<Long> append(
      Attempt attempt, TransactionalProducer producer, int partition) {
    var request =
        AppendRequest.ofBuiltBatch(
            new NamedPartition(TOPIC.name(), partition),
            batch(attempt).withTransaction(producer.producerId(), producer.epoch(), 0),
            producer.transactionalId());
    return send(node -> node.participants.append(request));
  }

  private Attempt begin(SimulatedNode node) {
    attempts.add(new Attempt(attempts.size(), node));
    return attempts.getLast();
  }

  private RecordBatch batch(Attempt attempt) {
    attempt.values.add(attempt.number + "." + attempt.values.size());
    var batch = new RecordBatchBuilder(Compression.NONE, 1 << 10);
    batch.append(cluster.time.millis(), null, attempt.values.getLast().getBytes(UTF_8), List.of());
    return RecordBatch.at(batch.build(), 0);
  }

  /** Now and then, the work takes longer than the timeout of its transaction. */
  private CompletableFuture<Void> pause(TaskClock clock) {
    return cluster.fails(0.01)
        ? retry.timedBy(clock).pause(random.nextInt(25_000))
        : completedFuture(null);
  }

  private <R> CompletableFuture<R> send(Function<SimulatedNode, CompletableFuture<R>> operation) {
    return retry.idempotent(() ->
        cluster.call(
            cluster.clock,
            cluster.anyNode().self(),
            2_000,
            BrokerErrors::unknownOutcome,
            operation));
  }

  private static TransactionalProducer producer(String id, ProducerEpoch epoch) {
    return new TransactionalProducer(id, epoch.getProducerId(), (short) epoch.getEpoch());
  }
}
