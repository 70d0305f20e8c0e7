package dev.funes.client;

import dev.funes.proto.v1.EndTransactionResponse;
import dev.funes.proto.v1.InitTransactionsResponse;
import dev.funes.proto.v1.SettleResponse;
import dev.funes.proto.v1.Settlement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A producer's hold on its transactional id: the current epoch, and the request that must succeed
 * before the next transaction can begin. Every transaction has its own epoch, so a late request of
 * one transaction cannot affect the next.
 *
 * <p>Only the coordinator's responses decide whether the producer is fenced. A partition cannot
 * tell an expired transaction from a newer producer. One thread at a time uses this class.
 */
final class TransactionSession {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionSession.class);

  private enum Pending {
    NOTHING,
    /** A commit was sent, and its outcome is unknown. */
    COMMIT,
    ABORT,
    /** The coordinator ended the epoch. */
    INIT
  }

  private final TransactionCalls calls;
  private final Duration retryFor;
  private final int batchBytesMax;
  private ProducerIdentity identity;
  private Pending pending = Pending.NOTHING;
  private @Nullable FunesException fenced;

  /** Takes the transactional id over. */
  TransactionSession(TransactionCalls calls, Duration retryFor) {
    this.calls = calls;
    this.retryFor = retryFor;
    UnaryCalls.Result<InitTransactionsResponse> result = calls.init(null, Duration.ZERO);
    InitTransactionsResponse response = result.value();
    if (response == null) {
      throw result.exception();
    }
    this.identity = calls.identity(response.getProducer());
    this.batchBytesMax = response.getBatchBytesMax();
  }

  int batchBytesMax() {
    return batchBytesMax;
  }

  /** Finishes what the previous transaction left pending, and returns the identity of the next. */
  ProducerIdentity next() {
    if (isCommitPending()) {
      throw new IllegalStateException("the outcome of the previous commit is unknown");
    }
    if (pending == Pending.ABORT && fenced == null) {
      FunesException rejection = sendAbort(retryFor);
      if (rejection != null && pending == Pending.ABORT && fenced == null) {
        throw rejection;
      }
    }
    if (pending == Pending.INIT && fenced == null) {
      reinitialize();
    }
    if (fenced != null) {
      throw fenced.rethrowable();
    }
    return identity;
  }

  void stage(ConsumerOffsets offsets) {
    calls.stage(identity, offsets, retryFor);
  }

  SettleResponse stage(String queue, List<Settlement> settlements) {
    return calls.stage(identity, queue, settlements, retryFor);
  }

  /**
   * Commits the open transaction, or repeats a commit whose outcome is unknown.
   *
   * @return null if it is committed, and otherwise the reason why it never will be
   * @throws FunesException UNKNOWN_OUTCOME
   */
  @Nullable FunesException commit() {
    boolean repeated = pending == Pending.COMMIT;
    pending = Pending.COMMIT;
    UnaryCalls.Result<EndTransactionResponse> result;
    try {
      result = calls.end(identity, true, retryFor);
    } catch (FunesException e) {
      throw unknownOutcome(e);
    }
    CallFailure failure = result.failure();
    if (failure == null) {
      ended(result);
      return null;
    }
    if (failure.code() == ErrorCode.TRANSACTION_ABORTED) {
      pending = Pending.INIT;
      return failure.exception();
    }
    if (repeated || result.maybeRepeated() || failure.isAmbiguous()) {
      // An earlier attempt may have committed it. Both of these errors are permanent.
      if (failure.code() == ErrorCode.PRODUCER_FENCED
          || failure.code() == ErrorCode.UNKNOWN_TRANSACTIONAL_ID) {
        rejected(failure);
      }
      throw unknownOutcome(failure.exception());
    }
    pending = Pending.ABORT;
    rejected(failure);
    return pending == Pending.ABORT && fenced == null
        ? abort(failure.exception())
        : failure.exception();
  }

  /** Returns true while a repeated {@link #commit} can still learn the outcome. */
  boolean isCommitPending() {
    return pending == Pending.COMMIT && fenced == null;
  }

  /**
   * Aborts the open transaction. If the coordinator cannot be reached, {@link #next} tries again,
   * and otherwise the transaction times out.
   *
   * @return the coordinator's reason if it had already aborted the transaction, else the given one
   */
  FunesException abort(FunesException reason) {
    pending = Pending.ABORT;
    // An interrupt is a common reason to abort, and readers wait until the coordinator knows.
    boolean interrupted = Thread.interrupted();
    try {
      FunesException rejection = sendAbort(Duration.ZERO);
      if (rejection != null && pending == Pending.ABORT && fenced == null) {
        throw rejection;
      }
      return rejection == null ? unfenced(reason) : rejection;
    } catch (FunesException e) {
      LOG.warn(
          "cannot abort the transaction of {}; readers may wait until it times out: {}",
          identity.transactionalId(),
          e.getMessage());
      return unfenced(reason);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Corrects a partition's error for an ended epoch, when the coordinator has not confirmed it. */
  private static FunesException unfenced(FunesException reason) {
    return switch (reason.code()) {
      case PRODUCER_FENCED, INVALID_TRANSACTION_STATE ->
          new FunesException(
              ErrorCode.TRANSACTION_ABORTED,
              "the cluster aborted the transaction, after its timeout or on request",
              reason);
      default -> reason;
    };
  }

  private @Nullable FunesException sendAbort(Duration timeout) {
    UnaryCalls.Result<EndTransactionResponse> result = calls.end(identity, false, timeout);
    CallFailure failure = result.failure();
    if (failure == null) {
      ended(result);
      return null;
    }
    rejected(failure);
    return failure.exception();
  }

  private void reinitialize() {
    UnaryCalls.Result<InitTransactionsResponse> result = calls.init(identity, retryFor);
    InitTransactionsResponse response = result.value();
    if (response == null) {
      if (result.failedWith(ErrorCode.PRODUCER_FENCED)) {
        fenced = result.exception();
      }
      throw result.exception();
    }
    identity = calls.identity(response.getProducer());
    pending = Pending.NOTHING;
  }

  private void ended(UnaryCalls.Result<EndTransactionResponse> result) {
    identity = calls.identity(Objects.requireNonNull(result.value()).getProducer());
    pending = Pending.NOTHING;
  }

  private void rejected(CallFailure failure) {
    switch (failure.code()) {
      case PRODUCER_FENCED -> fenced = failure.exception();
      case TRANSACTION_ABORTED, UNKNOWN_TRANSACTIONAL_ID -> pending = Pending.INIT;
      default -> {}
    }
  }

  private static FunesException unknownOutcome(FunesException cause) {
    return new FunesException(
        ErrorCode.UNKNOWN_OUTCOME,
        "the transaction may or may not have been committed: " + cause.getMessage(),
        cause);
  }
}
