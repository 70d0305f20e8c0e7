package dev.funes.kafka.transaction;

import dev.funes.broker.BrokerError;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.TransactionApi;
import dev.funes.kafka.api.KafkaErrors;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CoordinatorCalls;
import dev.funes.proto.v1.DescribeTransactionRequest;
import dev.funes.proto.v1.DescribeTransactionResponse;
import dev.funes.proto.v1.TransactionSummary;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/** Handles DescribeTransactions. An id that a request repeats is returned once. */
final class DescribeTransactionsHandler {
  private final TransactionApi transactions;

  DescribeTransactionsHandler(TransactionApi transactions) {
    this.transactions = transactions;
  }

  CompletableFuture<DescribeTransactionsResponseData> describe(
      KafkaRequest request, DescribeTransactionsRequestData data) {
    return CoordinatorCalls.each(
            data.transactionalIds().stream().distinct().toList(), id -> describe(request, id))
        .thenApply(states -> new DescribeTransactionsResponseData().setTransactionStates(states));
  }

  private CompletableFuture<TransactionState> describe(KafkaRequest request, String id) {
    var describe = DescribeTransactionRequest.newBuilder().setTransactionalId(id).build();
    return CoordinatorCalls.call(
        request,
        context ->
            transactions.describe(context, describe).thenApply(DescribeTransactionsHandler::state),
        error -> new TransactionState().setTransactionalId(id).setErrorCode(code(error).code()));
  }

  private static Errors code(BrokerError error) {
    return error.code() == ErrorCode.UNKNOWN_TRANSACTIONAL_ID
        ? Errors.TRANSACTIONAL_ID_NOT_FOUND
        : KafkaErrors.ofGroup(error);
  }

  private static TransactionState state(DescribeTransactionResponse found) {
    TransactionSummary summary = found.getTransaction();
    TransactionState state =
        new TransactionState()
            .setTransactionalId(summary.getTransactionalId())
            .setTransactionState(StateNames.of(summary.getState()))
            .setTransactionTimeoutMs(summary.getTimeoutMillis())
            .setTransactionStartTimeMs(
                summary.getStartTimeMillis() == 0 ? -1 : summary.getStartTimeMillis())
            .setProducerId(summary.getProducer().getProducerId())
            .setProducerEpoch((short) summary.getProducer().getEpoch());
    for (var topic : found.getTopicsList()) {
      state
          .topics()
          .add(new TopicData().setTopic(topic.getTopic()).setPartitions(topic.getPartitionsList()));
    }
    return state;
  }
}
