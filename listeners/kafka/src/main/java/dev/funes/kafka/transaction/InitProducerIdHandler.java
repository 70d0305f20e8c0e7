package dev.funes.kafka.transaction;

import dev.funes.broker.LogApi;
import dev.funes.broker.TransactionApi;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CoordinatorCalls;
import dev.funes.proto.v1.InitTransactionsRequest;
import dev.funes.proto.v1.ProducerEpoch;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles InitProducerId. As in Kafka, a producer without a transactional id that asks for a new
 * epoch gets a new id.
 */
final class InitProducerIdHandler {
  private final LogApi log;
  private final TransactionApi transactions;

  InitProducerIdHandler(LogApi log, TransactionApi transactions) {
    this.log = log;
    this.transactions = transactions;
  }

  CompletableFuture<InitProducerIdResponseData> handle(
      KafkaRequest request, InitProducerIdRequestData data) {
    return data.transactionalId() == null ? idempotent(request) : transactional(request, data);
  }

  private CompletableFuture<InitProducerIdResponseData> idempotent(KafkaRequest request) {
    return log.allocateProducerId(request.context())
        .handle((grant, failure) ->
            failure == null
                ? granted(grant.producerId(), grant.producerEpoch())
                : failed(idempotentError(failure)));
  }

  /** On the other retriable codes, a producer would search for a transaction coordinator. */
  private static Errors idempotentError(Throwable failure) {
    return switch (dev.funes.broker.BrokerErrors.from(failure).code()) {
      case PERMISSION_DENIED -> Errors.CLUSTER_AUTHORIZATION_FAILED;
      case INTERNAL -> Errors.UNKNOWN_SERVER_ERROR;
      default -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
    };
  }

  private CompletableFuture<InitProducerIdResponseData> transactional(
      KafkaRequest request, InitProducerIdRequestData data) {
    var init =
        InitTransactionsRequest.newBuilder()
            .setTransactionalId(data.transactionalId())
            // To the broker, 0 means the default. To Kafka it is invalid.
            .setTimeoutMillis(data.transactionTimeoutMs() == 0 ? -1 : data.transactionTimeoutMs());
    if (data.producerId() != -1 || data.producerEpoch() != -1) {
      init.setPrevious(
          ProducerEpoch.newBuilder()
              .setProducerId(data.producerId())
              .setEpoch(data.producerEpoch()));
    }
    return CoordinatorCalls.call(
        request,
        context ->
            transactions
                .init(context, init.build())
                .thenApply(next ->
                    granted(next.getProducer().getProducerId(), next.getProducer().getEpoch())),
        error ->
            failed(TransactionErrorCodes.of(error, ApiKeys.INIT_PRODUCER_ID, request.version())));
  }

  private static InitProducerIdResponseData granted(long producerId, int epoch) {
    return new InitProducerIdResponseData()
        .setProducerId(producerId)
        .setProducerEpoch((short) epoch);
  }

  private static InitProducerIdResponseData failed(Errors error) {
    return granted(-1, -1).setErrorCode(error.code());
  }
}
