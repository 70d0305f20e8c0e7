package dev.funes.kafka.log;

import dev.funes.broker.LogApi;
import dev.funes.kafka.api.KafkaRequest;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Allocates producer ids. As in Kafka, a producer that asks for a new epoch gets a new id. */
final class InitProducerIdHandler {
  private final LogApi log;

  InitProducerIdHandler(LogApi log) {
    this.log = log;
  }

  CompletableFuture<InitProducerIdResponseData> handle(
      KafkaRequest request, InitProducerIdRequestData data) {
    if (data.transactionalId() != null) {
      // The response has no message, and librdkafka retries the codes that would fit better.
      return CompletableFuture.completedFuture(
          failed(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
    }
    return log.allocateProducerId(request.context())
        .handle(
            (grant, failure) ->
                failure == null
                    ? new InitProducerIdResponseData()
                        .setProducerId(grant.producerId())
                        .setProducerEpoch((short) grant.producerEpoch())
                    : failed(error(failure)));
  }

  /** On the other retriable codes, a producer would search for a transaction coordinator. */
  private static Errors error(Throwable failure) {
    return switch (dev.funes.broker.Errors.from(failure).code()) {
      case PERMISSION_DENIED -> Errors.CLUSTER_AUTHORIZATION_FAILED;
      case INTERNAL -> Errors.UNKNOWN_SERVER_ERROR;
      default -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
    };
  }

  private static InitProducerIdResponseData failed(Errors error) {
    return new InitProducerIdResponseData()
        .setErrorCode(error.code())
        .setProducerId(-1)
        .setProducerEpoch((short) -1);
  }
}
