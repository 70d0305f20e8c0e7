package dev.funes.gateway.commit;

import dev.funes.broker.AppendRequest;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.Retry;
import dev.funes.cluster.PartitionId;
import dev.funes.cluster.Topic;
import dev.funes.concurrent.Futures;
import dev.funes.concurrent.Scheduler;
import dev.funes.gateway.BrokerCalls;
import dev.funes.gateway.GatewayException;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.ExtendTransactionRequest;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.proto.v1.StageSettlementsRequest;
import dev.funes.record.RecordBatch;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of one commit, with the node's authority. It begins with its first write, and is
 * extended until it ends. Thread-safe.
 */
final class NodeTransaction {
  private static final long EXTEND_MILLIS = 2_000;
  private static final long WRITE_MILLIS_MAX = 40_000;

  /** A coordinator that takes this long may not have reached every participant. */
  private static final long SLOW_END_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

  private final CommitNode node;
  private final TransactionalIds ids;
  private final Function<AppendRequest, CompletableFuture<Long>> appender;
  private final int client;
  private final Retry retry;
  private final Map<PartitionId, Integer> sequences = new ConcurrentHashMap<>();
  private volatile boolean hasParticipants;
  private volatile boolean mayBeCommitted;
  private volatile boolean ended;

  // Guarded by this.
  private @Nullable CompletableFuture<TransactionalIds.Id> id;
  private Scheduler.@Nullable Task extensions;
  private boolean extended;

  /**
   * @param appender completes with the offset of a batch
   */
  NodeTransaction(
      CommitNode node,
      TransactionalIds ids,
      Function<AppendRequest, CompletableFuture<Long>> appender,
      int client) {
    this.client = client;
    this.node = node;
    this.ids = ids;
    this.appender = appender;
    this.retry = node.retry();
  }

  /** A partition takes one batch at a time. A deleted topic would have lost it anyway. */
  CompletableFuture<Void> append(Topic topic, int partition, RecordBatch batch) {
    return append(
        topic,
        partition,
        batch,
        (request, _) ->
            !node.hasTopic(topic.topicId())
                ? CompletableFuture.completedFuture(null)
                : appender.apply(request).thenRun(() -> hasParticipants = true));
  }

  /** Like {@link #append}, but fails unless the topic has only this transaction's records. */
  CompletableFuture<Void> appendAlone(Topic topic, RecordBatch batch) {
    return append(
        topic,
        0,
        batch,
        (request, sequence) ->
            appender
                .apply(request)
                .thenAccept(
                    offset -> {
                      if (offset.longValue() != sequence.longValue()) {
                        throw unavailable("the commit timed out");
                      }
                      hasParticipants = true;
                    }));
  }

  private CompletableFuture<Void> append(
      Topic topic,
      int partition,
      RecordBatch batch,
      BiFunction<AppendRequest, Integer, CompletableFuture<Void>> attempt) {
    int sequence =
        sequences.merge(topic.partition(partition), batch.recordCount(), Integer::sum)
            - batch.recordCount();
    return id().thenCompose(
            own -> {
              var request =
                  AppendRequest.ofBuiltBatch(
                      new NamedPartition(topic.name(), partition),
                      batch.withTransaction(
                          own.producer().getProducerId(),
                          (short) own.producer().getEpoch(),
                          sequence),
                      own.name());
              return write(() -> attempt.apply(request, sequence));
            });
  }

  /** Fails with IN_USE if a record has been leased again. A deleted queue needs no settlement. */
  CompletableFuture<Void> stage(String queue, List<Settlement> settlements) {
    return id().thenCompose(
            own -> {
              var request =
                  StageSettlementsRequest.newBuilder()
                      .setQueue(queue)
                      .addAllSettlements(settlements)
                      .setTransactionalId(own.name())
                      .setProducer(own.producer())
                      .build();
              return write(
                  () ->
                      BrokerCalls.ignoring(
                          ErrorCode.UNKNOWN_QUEUE,
                          node.stage(request).thenAccept(this::requireStaged)));
            });
  }

  /** Every write must have succeeded. */
  CompletableFuture<Void> commit() {
    return hasParticipants ? end(true) : abort();
  }

  /** Never fails, because the transaction times out otherwise. It has no effect after a commit. */
  CompletableFuture<Void> abort() {
    return Futures.ended(end(false));
  }

  boolean mayBeCommitted() {
    return mayBeCommitted;
  }

  private void requireStaged(SettleResponse response) {
    if (response.getResultsList().contains(SettleResponse.Result.LEASE_LOST)) {
      throw GatewayException.leaseLost();
    } else if (response.getResultsList().contains(SettleResponse.Result.UNKNOWN)) {
      throw new BrokerException(
          BrokerErrors.unavailable("the leader of a queue did not confirm a settlement"));
    }
    hasParticipants = true;
  }

  private CompletableFuture<Void> write(Supplier<CompletableFuture<Void>> attempt) {
    // The replica of a new topic can lag behind the metadata.
    CompletableFuture<Void> written =
        retry
            .alsoAfter(
                failure ->
                    BrokerCalls.failedWith(failure, ErrorCode.UNKNOWN_TOPIC)
                        || BrokerCalls.failedWith(failure, ErrorCode.TRANSACTION_ENDING))
            .until(() -> ended)
            .idempotent(attempt);
    return node.clock()
        .orTimeout(written, WRITE_MILLIS_MAX)
        .exceptionallyCompose(NodeTransaction::explained);
  }

  private synchronized CompletableFuture<TransactionalIds.Id> id() {
    if (ended) {
      return CompletableFuture.failedFuture(unavailable("the commit has ended"));
    }
    if (id == null) {
      id = ids.take(client).thenApply(this::keepAlive);
    }
    return id;
  }

  private synchronized TransactionalIds.Id keepAlive(TransactionalIds.Id own) {
    long startNanos = node.clock().nanos();
    if (!ended) {
      extensions =
          node.timer().every("extend a commit", EXTEND_MILLIS, () -> extend(own, startNanos));
    }
    return own;
  }

  private void extend(TransactionalIds.Id own, long startNanos) {
    synchronized (this) {
      if (ended) {
        return;
      }
      extended = true;
    }
    long millis =
        TimeUnit.NANOSECONDS.toMillis(node.clock().nanos() - startNanos)
            + TransactionalIds.TIMEOUT_MILLIS;
    var _ =
        node.extend(
            ExtendTransactionRequest.newBuilder()
                .setTransactionalId(own.name())
                .setProducer(own.producer())
                .setTimeoutMillis((int) millis)
                .build());
  }

  private synchronized CompletableFuture<Void> end(boolean commit) {
    boolean isOpen = !ended;
    ended = true;
    if (!isOpen || id == null) {
      return CompletableFuture.completedFuture(null);
    }
    if (extensions != null) {
      extensions.cancel();
    }
    boolean isReusable = !extended;
    return id.thenComposeAsync(own -> decide(own, commit, isReusable), retry.executor())
        .exceptionallyCompose(NodeTransaction::explained);
  }

  private CompletableFuture<Void> decide(
      TransactionalIds.Id own, boolean commit, boolean isReusable) {
    var request =
        EndTransactionRequest.newBuilder()
            .setTransactionalId(own.name())
            .setProducer(own.producer())
            .setCommit(commit)
            .build();
    long startNanos = node.clock().nanos();
    return retry
        .idempotent(
            () ->
                node.end(request)
                    .whenComplete(
                        (_, failure) -> {
                          if (failure == null
                              || BrokerErrors.fromReported(failure).code().mayHaveAppended()) {
                            mayBeCommitted = commit;
                          } else if (BrokerCalls.failedWith(
                              failure, ErrorCode.TRANSACTION_ABORTED)) {
                            mayBeCommitted = false;
                          }
                        }))
        .whenComplete(
            (response, failure) -> {
              if (failure == null
                  && isReusable
                  && node.clock().nanos() - startNanos < SLOW_END_NANOS) {
                ids.release(client, new TransactionalIds.Id(own.name(), response.getProducer()));
              } else {
                ids.discard(client, own);
              }
            })
        .thenRun(() -> {});
  }

  /** The client has not caused these errors, and may repeat its work. */
  private static CompletableFuture<Void> explained(Throwable failure) {
    boolean isTemporary =
        BrokerErrors.unwrap(failure) instanceof TimeoutException
            || Stream.of(
                    ErrorCode.TRANSACTION_ABORTED,
                    ErrorCode.UNKNOWN_TRANSACTIONAL_ID,
                    ErrorCode.INVALID_TRANSACTION_STATE)
                .anyMatch(code -> BrokerCalls.failedWith(failure, code));
    return CompletableFuture.failedFuture(
        isTemporary ? unavailable("the commit timed out or was aborted by an operator") : failure);
  }

  private static GatewayException unavailable(String message) {
    return new GatewayException(GatewayException.Kind.UNAVAILABLE, message);
  }
}
