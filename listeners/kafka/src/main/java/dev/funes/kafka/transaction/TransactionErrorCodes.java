package dev.funes.kafka.transaction;

import dev.funes.broker.BrokerError;
import dev.funes.kafka.api.KafkaErrors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Chooses the error codes of a transaction coordinator. The Java client 2.8 retries only four codes
 * and treats any other as fatal, so every transient error and unknown outcome gets one of them.
 */
final class TransactionErrorCodes {
  private static final int INIT_FENCED_VERSION = 4;
  private static final int FENCED_VERSION = 2;

  private TransactionErrorCodes() {}

  static Errors of(BrokerError error, ApiKeys api, int version) {
    return switch (error.code()) {
      // Kafka Streams recovers from these codes after a timeout, but not from
      // TRANSACTION_ABORTABLE.
      case PRODUCER_FENCED, TRANSACTION_ABORTED ->
          version >= (api == ApiKeys.INIT_PRODUCER_ID ? INIT_FENCED_VERSION : FENCED_VERSION)
              ? Errors.PRODUCER_FENCED
              : Errors.INVALID_PRODUCER_EPOCH;
      // The decision may be stored, and librdkafka would tell the application to abort.
      case INTERNAL ->
          api == ApiKeys.END_TXN ? Errors.COORDINATOR_NOT_AVAILABLE : Errors.UNKNOWN_SERVER_ERROR;
      case INVALID_ARGUMENT ->
          error.field().equals("timeout_millis")
              ? Errors.INVALID_TRANSACTION_TIMEOUT
              : KafkaErrors.ofGroup(error);
      default -> KafkaErrors.ofGroup(error);
    };
  }
}
