package dev.funes.kafka.share;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerException;
import dev.funes.broker.ErrorCode;
import dev.funes.kafka.api.KafkaErrors;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Chooses the error codes of share groups. Clients retry only the codes they expect. */
final class ShareErrors {
  private ShareErrors() {}

  /** For a request to the group's coordinator. */
  static ApiError ofGroup(Throwable failure) {
    return of(failure, KafkaErrors::ofGroup);
  }

  /** For a fetch or an acknowledgement. */
  static ApiError ofPartition(Throwable failure) {
    return of(
        failure,
        error ->
            switch (error.code()) {
              case NOT_LEADER, RETRY, UNAVAILABLE, UNAUTHENTICATED, MEMBER_REPLACED ->
                  Errors.NOT_LEADER_OR_FOLLOWER;
              // The group's next heartbeat creates the queue, if the topic exists.
              case UNKNOWN_QUEUE -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
              case UNKNOWN_OUTCOME, DISK_FULL -> Errors.KAFKA_STORAGE_ERROR;
              case QUEUE_IN_USE, LIMIT_EXCEEDED -> Errors.INVALID_REQUEST;
              default -> KafkaErrors.of(error);
            });
  }

  /** Clients retry these errors only if the whole group has them, not just a partition. */
  static void throwIfTransient(short code) {
    Errors error = Errors.forCode(code);
    if (error == Errors.NOT_COORDINATOR
        || error == Errors.COORDINATOR_NOT_AVAILABLE
        || error == Errors.COORDINATOR_LOAD_IN_PROGRESS) {
      throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception("a partition's leader did not respond");
    }
  }

  static boolean is(Throwable failure, ErrorCode code) {
    return dev.funes.broker.BrokerErrors.unwrap(failure) instanceof BrokerException rejection
        && rejection.error().code() == code;
  }

  private static ApiError of(Throwable failure, Function<BrokerError, Errors> code) {
    if (dev.funes.broker.BrokerErrors.unwrap(failure) instanceof ApiException kafka) {
      return new ApiError(Errors.forException(kafka), kafka.getMessage());
    }
    BrokerError error = dev.funes.broker.BrokerErrors.from(failure);
    return new ApiError(code.apply(error), error.message());
  }
}
