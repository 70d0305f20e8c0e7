package dev.funes.kafka.transaction;

import dev.funes.broker.BrokerError;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.TransactionalProducer;
import dev.funes.kafka.api.ClientSoftware;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CoordinatorCalls;
import dev.funes.proto.v1.EndTransactionRequest;
import dev.funes.proto.v1.ProducerEpoch;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles EndTxn. Before version 5 the request does not identify its transaction, so a delayed one
 * could end the producer's next transaction. Unless the connection is known to have seen the open
 * transaction, the request therefore gets a retriable error. A producer that is waiting repeats it,
 * and one that has abandoned the connection does not (ADR 71).
 */
final class EndTxnHandler {
  private static final int RAISES_EPOCH_VERSION = 5;
  private static final long ANY_TRANSACTION = -1;

  private final TransactionApi transactions;

  EndTxnHandler(TransactionApi transactions) {
    this.transactions = transactions;
  }

  CompletableFuture<EndTxnResponseData> handle(KafkaRequest request, EndTxnRequestData data) {
    return request.version() >= RAISES_EPOCH_VERSION
        ? endRaisingEpoch(request, data)
        : endKeepingEpoch(request, data);
  }

  private CompletableFuture<EndTxnResponseData> endRaisingEpoch(
      KafkaRequest request, EndTxnRequestData data) {
    var end =
        EndTransactionRequest.newBuilder()
            .setTransactionalId(data.transactionalId())
            .setProducer(
                ProducerEpoch.newBuilder()
                    .setProducerId(data.producerId())
                    .setEpoch(data.producerEpoch()))
            .setCommit(data.committed())
            .build();
    return CoordinatorCalls.call(
        request,
        context ->
            transactions
                .end(context, end)
                .thenApply(next ->
                    new EndTxnResponseData()
                        .setProducerId(next.getProducer().getProducerId())
                        .setProducerEpoch((short) next.getProducer().getEpoch())),
        error -> failed(request, error));
  }

  private CompletableFuture<EndTxnResponseData> endKeepingEpoch(
      KafkaRequest request, EndTxnRequestData data) {
    var producer =
        new TransactionalProducer(data.transactionalId(), data.producerId(), data.producerEpoch());
    KnownTransactions known = KnownTransactions.of(request);
    // kafkajs, which does not name itself, never repeats EndTxn and would fail the commit.
    long number =
        ClientSoftware.isNamed(request) ? known.number(data.producerId()) : ANY_TRANSACTION;
    return CoordinatorCalls.call(
        request,
        context ->
            transactions
                .endKeepingEpoch(context, producer, data.committed(), number)
                .thenApply(otherOpen -> {
                  if (otherOpen.isEmpty()) {
                    return new EndTxnResponseData();
                  }
                  known.put(data.producerId(), otherOpen.getAsLong());
                  return new EndTxnResponseData()
                      .setErrorCode(Errors.CONCURRENT_TRANSACTIONS.code());
                }),
        // After a successful abort, a Java producer asks for a new epoch and continues.
        error ->
            error.code() == ErrorCode.TRANSACTION_ABORTED && !data.committed()
                ? new EndTxnResponseData()
                : failed(request, error));
  }

  private static EndTxnResponseData failed(KafkaRequest request, BrokerError error) {
    return new EndTxnResponseData()
        .setErrorCode(TransactionErrorCodes.of(error, ApiKeys.END_TXN, request.version()).code());
  }
}
