package dev.funes.chaos.workload;

import dev.funes.chaos.history.OpOutcome;
import dev.funes.client.ErrorCode;
import dev.funes.client.FunesException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Classifies write errors. Only a few prove that a write failed: a node that is not the leader, is
 * out of capacity or does not respond may have forwarded it, or an earlier attempt may have
 * succeeded. Recording such an outcome as a failure would cause false violations. No error of a
 * Kafka client counts as certain, because it retries internally.
 */
final class WriteOutcomes {
  private WriteOutcomes() {}

  static OpOutcome of(@Nullable Throwable failure) {
    if (failure == null) {
      return OpOutcome.OK;
    }
    return unwrapped(failure) instanceof FunesException e && isRejection(e.code())
        ? OpOutcome.FAIL
        : OpOutcome.UNKNOWN;
  }

  private static boolean isRejection(ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, RECORD_TOO_LARGE, BATCH_TOO_LARGE, CORRUPT_BATCH -> true;
      default -> false;
    };
  }

  /** Classifies the error of a raw gRPC request that was sent once. */
  static OpOutcome of(dev.funes.proto.v1.ErrorCode code) {
    return switch (code) {
      case INVALID_ARGUMENT, RECORD_TOO_LARGE, BATCH_TOO_LARGE, CORRUPT_BATCH -> OpOutcome.FAIL;
      default -> OpOutcome.UNKNOWN;
    };
  }

  /**
   * Whether an application would have to treat this error as permanent. The workload's credentials
   * and rights never change, so no fault may cause a security error.
   */
  static boolean isFatal(Throwable failure) {
    return switch (failure) {
      case FunesException e ->
          e.code() == ErrorCode.UNAUTHENTICATED || e.code() == ErrorCode.PERMISSION_DENIED;
      case StatusRuntimeException e ->
          e.getStatus().getCode() == Status.Code.UNAUTHENTICATED
              || e.getStatus().getCode() == Status.Code.PERMISSION_DENIED;
      default -> !KafkaClients.isTransient(failure);
    };
  }

  /** The code, or the kind, of a failure. */
  static String text(Throwable failure) {
    Throwable cause = unwrapped(failure);
    return cause instanceof FunesException e ? e.code().name() : cause.toString();
  }

  private static Throwable unwrapped(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
