package dev.funes.kafka.transaction;

import dev.funes.broker.BrokerError;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.TransactionalProducer;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.group.CoordinatorCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Handles AddPartitionsToTxn and AddOffsetsToTxn, which only the older protocol uses. */
final class AddToTransactionHandlers {
  private final TransactionApi transactions;

  AddToTransactionHandlers(TransactionApi transactions) {
    this.transactions = transactions;
  }

  CompletableFuture<AddPartitionsToTxnResponseData> addPartitions(
      KafkaRequest request, AddPartitionsToTxnRequestData data) {
    KnownTransactions known = KnownTransactions.of(request);
    var producer =
        new TransactionalProducer(
            data.v3AndBelowTransactionalId(),
            data.v3AndBelowProducerId(),
            data.v3AndBelowProducerEpoch());
    return CoordinatorCalls.call(
        request,
        context ->
            transactions
                .addPartitions(context, producer, requested(data))
                .thenApply(added -> {
                  if (!added.errors().isEmpty()) {
                    return response(data, each -> partitionError(added.errors().get(each)));
                  }
                  known.put(producer.producerId(), added.number());
                  return response(data, _ -> Errors.NONE);
                }),
        error ->
            response(
                data,
                _ ->
                    TransactionErrorCodes.of(
                        error, ApiKeys.ADD_PARTITIONS_TO_TXN, request.version())));
  }

  CompletableFuture<AddOffsetsToTxnResponseData> addGroup(
      KafkaRequest request, AddOffsetsToTxnRequestData data) {
    KnownTransactions known = KnownTransactions.of(request);
    var producer =
        new TransactionalProducer(data.transactionalId(), data.producerId(), data.producerEpoch());
    return CoordinatorCalls.call(
            request,
            context ->
                transactions
                    .addGroup(context, producer, data.groupId())
                    .thenApply(number -> {
                      known.put(producer.producerId(), number);
                      return Errors.NONE;
                    }),
            error -> TransactionErrorCodes.of(error, ApiKeys.ADD_OFFSETS_TO_TXN, request.version()))
        .thenApply(error -> new AddOffsetsToTxnResponseData().setErrorCode(error.code()));
  }

  /** The code of one partition in a request that added nothing. */
  private static Errors partitionError(@Nullable BrokerError error) {
    if (error == null) {
      return Errors.OPERATION_NOT_ATTEMPTED;
    }
    return error.code() == ErrorCode.PERMISSION_DENIED
        ? Errors.TOPIC_AUTHORIZATION_FAILED
        : Errors.UNKNOWN_TOPIC_OR_PARTITION;
  }

  private static List<NamedPartition> requested(AddPartitionsToTxnRequestData data) {
    List<NamedPartition> partitions = new ArrayList<>();
    for (var topic : data.v3AndBelowTopics()) {
      topic.partitions().forEach(index -> partitions.add(new NamedPartition(topic.name(), index)));
    }
    return partitions;
  }

  private static AddPartitionsToTxnResponseData response(
      AddPartitionsToTxnRequestData data, Function<NamedPartition, Errors> errors) {
    var response = new AddPartitionsToTxnResponseData();
    for (var topic : data.v3AndBelowTopics()) {
      var result = new AddPartitionsToTxnTopicResult().setName(topic.name());
      for (int index : topic.partitions()) {
        result
            .resultsByPartition()
            .add(
                new AddPartitionsToTxnPartitionResult()
                    .setPartitionIndex(index)
                    .setPartitionErrorCode(
                        errors.apply(new NamedPartition(topic.name(), index)).code()));
      }
      response.resultsByTopicV3AndBelow().add(result);
    }
    return response;
  }
}
