package dev.funes.client;

import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.EndTransactionResponse;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.InitTransactionsResponse;
import dev.funes.proto.v1.OffsetServiceGrpc;
import dev.funes.proto.v1.ProducerEpoch;
import dev.funes.proto.v1.QueueServiceGrpc;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import dev.funes.proto.v1.StageOffsetsRequest;
import dev.funes.proto.v1.StageOffsetsResponse;
import dev.funes.proto.v1.StageSettlementsRequest;
import dev.funes.proto.v1.TransactionServiceGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests of one transactional id to its coordinator. Thread-safe; the caller blocks. */
final class TransactionCalls {
  private static final long PAUSE_MILLIS = 100;

  private final UnaryCalls calls;
  private final String transactionalId;
  private final int timeoutMillis;

  TransactionCalls(UnaryCalls calls, String transactionalId, Duration transactionTimeout) {
    this.calls = calls;
    this.transactionalId = transactionalId;
    this.timeoutMillis = (int) transactionTimeout.toMillis();
  }

  /**
   * @param previous the identity to continue from; null takes the transactional id over
   */
  UnaryCalls.Result<InitTransactionsResponse> init(
      @Nullable ProducerIdentity previous, Duration retryFor) {
    InitTransactionsRequest.Builder request =
        InitTransactionsRequest.newBuilder()
            .setTransactionalId(transactionalId)
            .setTimeoutMillis(timeoutMillis);
    if (previous != null) {
      request.setPrevious(message(previous));
    }
    return execute(TransactionServiceGrpc.getInitTransactionsMethod(), request.build(), retryFor);
  }

  UnaryCalls.Result<EndTransactionResponse> end(
      ProducerIdentity producer, boolean commit, Duration retryFor) {
    return execute(
        TransactionServiceGrpc.getEndTransactionMethod(),
        EndTransactionRequest.newBuilder()
            .setTransactionalId(transactionalId)
            .setProducer(message(producer))
            .setCommit(commit)
            .build(),
        retryFor);
  }

  /** Throws FunesException if the offsets may not have been staged. */
  void stage(ProducerIdentity producer, ConsumerOffsets offsets, Duration retryFor) {
    if (offsets.subscribed() && offsets.memberId().isEmpty()) {
      // Without a member id, the coordinator would not check the generation.
      throw new FunesException(
          ErrorCode.UNKNOWN_MEMBER, "the consumer is not a member of group " + offsets.group());
    }
    StageOffsetsRequest request =
        StageOffsetsRequest.newBuilder()
            .setTransactionalId(transactionalId)
            .setProducerId(producer.producerId())
            .setProducerEpoch(producer.epoch())
            .setGroup(offsets.group())
            .setMemberId(offsets.memberId())
            .setGeneration(offsets.generation())
            .addAllOffsets(offsets.offsets().values())
            .build();
    UnaryCalls.Result<StageOffsetsResponse> result =
        execute(OffsetServiceGrpc.getStageOffsetsMethod(), request, retryFor);
    if (result.failure() != null) {
      throw result.exception();
    }
  }

  SettleResponse stage(
      ProducerIdentity producer, String queue, List<Settlement> settlements, Duration retryFor) {
    UnaryCalls.Result<SettleResponse> result =
        execute(
            QueueServiceGrpc.getStageSettlementsMethod(),
            StageSettlementsRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .setProducer(message(producer))
                .setQueue(queue)
                .addAllSettlements(settlements)
                .build(),
            retryFor);
    if (result.value() == null) {
      throw result.exception();
    }
    return result.value();
  }

  ProducerIdentity identity(ProducerEpoch message) {
    return new ProducerIdentity(
        message.getProducerId(), (short) message.getEpoch(), transactionalId);
  }

  private static ProducerEpoch message(ProducerIdentity identity) {
    return ProducerEpoch.newBuilder()
        .setProducerId(identity.producerId())
        .setEpoch(identity.epoch())
        .build();
  }

  /**
   * Sends a request for one request timeout, and again until {@code retryFor} has passed. A
   * permanent error is in the result, and a transient one that lasted too long is thrown.
   */
  private <Q, A> UnaryCalls.Result<A> execute(
      MethodDescriptor<Q, A> method, Q request, Duration retryFor) {
    long started = System.nanoTime();
    boolean repeated = false;
    while (true) {
      try {
        UnaryCalls.Result<A> result = calls.execute(method, request, true);
        return new UnaryCalls.Result<>(
            result.value(), result.failure(), repeated || result.maybeRepeated());
      } catch (FunesException e) {
        if (!CallFailure.isTransient(e.code())
            || System.nanoTime() - started >= retryFor.toNanos()) {
          throw e;
        }
        repeated = true;
        pause(e);
      }
    }
  }

  private static void pause(FunesException last) {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw last;
    }
  }
}
