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
 * The transaction of one commit, with the node's authority. Thread-safe.
 *
 * <pre>
 * Unused --first write--> Acquiring --id taken--> Open --commit or abort--> Ended
 * </pre>
 *
 * <p>It can end in any state. Without an id nothing was written, so no call is needed. An id that
 * arrives after the end is aborted, because the writes that waited for it are still attempted once.
 * Only an Open transaction with a participant can commit.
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

  /** Changes only while this is locked. */
  private volatile State state = new Unused();

  private sealed interface State {}

  private record Unused() implements State {}

  /** Waits for a free id, or for the coordinator to initialize one. */
  private record Acquiring(CompletableFuture<TransactionalIds.Id> id) implements State {}

  /**
   * Its timeout is extended until it ends.
   *
   * @param hasParticipants false until a write has succeeded that a decision must cover
   * @param isExtended the id has a longer timeout, so it must be initialized before it is reused
   */
  private record Open(
      TransactionalIds.Id id,
      Scheduler.Task extensions,
      boolean hasParticipants,
      boolean isExtended)
      implements State {}

  /**
   * No write is repeated any more.
   *
   * @param mayBeCommitted true once an attempt to commit has succeeded or has an unknown outcome,
   *     unless a later attempt finds the transaction aborted
   */
  private record Ended(boolean mayBeCommitted) implements State {}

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
                : appender.apply(request).thenRun(this::addParticipant));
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
                .thenAccept(offset -> {
                  if (offset.longValue() != sequence.longValue()) {
                    throw unavailable("the commit timed out");
                  }
                  addParticipant();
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
    return id().thenCompose(own -> {
      var request =
          AppendRequest.ofBuiltBatch(
              new NamedPartition(topic.name(), partition),
              batch.withTransaction(
                  own.producer().getProducerId(), (short) own.producer().getEpoch(), sequence),
              own.name());
      return write(() -> attempt.apply(request, sequence));
    });
  }

  /** Fails with IN_USE if a record has been leased again. A deleted queue needs no settlement. */
  CompletableFuture<Void> stage(String queue, List<Settlement> settlements) {
    return id().thenCompose(own -> {
      var request =
          StageSettlementsRequest.newBuilder()
              .setQueue(queue)
              .addAllSettlements(settlements)
              .setTransactionalId(own.name())
              .setProducer(own.producer())
              .build();
      return write(() ->
          BrokerCalls.ignoring(
              ErrorCode.UNKNOWN_QUEUE, node.stage(request).thenAccept(this::requireStaged)));
    });
  }

  /** Every write must have succeeded. */
  CompletableFuture<Void> commit() {
    return state instanceof Open open && open.hasParticipants ? end(true) : abort();
  }

  /** Never fails, because the transaction times out otherwise. It has no effect after a commit. */
  CompletableFuture<Void> abort() {
    return Futures.ended(end(false));
  }

  boolean mayBeCommitted() {
    return state instanceof Ended ended && ended.mayBeCommitted;
  }

  private void requireStaged(SettleResponse response) {
    if (response.getResultsList().contains(SettleResponse.Result.LEASE_LOST)) {
      throw GatewayException.leaseLost();
    } else if (response.getResultsList().contains(SettleResponse.Result.UNKNOWN)) {
      throw new BrokerException(
          BrokerErrors.unavailable("the leader of a queue did not confirm a settlement"));
    }
    addParticipant();
  }

  private CompletableFuture<Void> write(Supplier<CompletableFuture<Void>> attempt) {
    // The replica of a new topic can lag behind the metadata.
    CompletableFuture<Void> written =
        retry
            .alsoAfter(failure ->
                BrokerCalls.failedWith(failure, ErrorCode.UNKNOWN_TOPIC)
                    || BrokerCalls.failedWith(failure, ErrorCode.TRANSACTION_ENDING))
            .until(() -> state instanceof Ended)
            .idempotent(attempt);
    return node.clock()
        .orTimeout(written, WRITE_MILLIS_MAX)
        .exceptionallyCompose(NodeTransaction::explained);
  }

  private synchronized CompletableFuture<TransactionalIds.Id> id() {
    return switch (state) {
      case Unused _ -> {
        CompletableFuture<TransactionalIds.Id> id = new CompletableFuture<>();
        state = new Acquiring(id);
        var _ = ids.take(client).thenApply(this::open).whenComplete(Futures.into(id));
        yield id;
      }
      case Acquiring(var id) -> id;
      case Open open -> CompletableFuture.completedFuture(open.id);
      case Ended _ -> CompletableFuture.failedFuture(unavailable("the commit has ended"));
    };
  }

  private synchronized TransactionalIds.Id open(TransactionalIds.Id own) {
    if (state instanceof Acquiring) {
      long startNanos = node.clock().nanos();
      Scheduler.Task extensions =
          node.timer().every("extend a commit", EXTEND_MILLIS, () -> extend(own, startNanos));
      state = new Open(own, extensions, /* hasParticipants= */ false, /* isExtended= */ false);
    }
    return own;
  }

  private synchronized void addParticipant() {
    if (state instanceof Open open) {
      state = new Open(open.id, open.extensions, /* hasParticipants= */ true, open.isExtended);
    }
  }

  private void extend(TransactionalIds.Id own, long startNanos) {
    synchronized (this) {
      if (!(state instanceof Open open)) {
        return;
      }
      state = new Open(own, open.extensions, open.hasParticipants, /* isExtended= */ true);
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
    State before = state;
    if (!(before instanceof Ended)) {
      state = new Ended(false);
    }
    return switch (before) {
      case Unused _, Ended _ -> CompletableFuture.completedFuture(null);
      case Acquiring(var id) ->
          id.thenComposeAsync(
              own -> decide(own, /* commit= */ false, /* isReusable= */ true), retry.executor());
      case Open open -> {
        open.extensions.cancel();
        yield CompletableFuture.completedFuture(open.id)
            .thenComposeAsync(own -> decide(own, commit, !open.isExtended), retry.executor())
            .exceptionallyCompose(NodeTransaction::explained);
      }
    };
  }

  private synchronized void attemptEnded(boolean commit, @Nullable Throwable failure) {
    ErrorCode code = failure == null ? null : BrokerErrors.fromReported(failure).code();
    if (code == null || code.mayHaveAppended()) {
      state = new Ended(commit);
    } else if (code == ErrorCode.TRANSACTION_ABORTED) {
      state = new Ended(false);
    }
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
            () -> node.end(request).whenComplete((_, failure) -> attemptEnded(commit, failure)))
        .whenComplete((response, failure) -> {
          if (failure == null && isReusable && node.clock().nanos() - startNanos < SLOW_END_NANOS) {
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
