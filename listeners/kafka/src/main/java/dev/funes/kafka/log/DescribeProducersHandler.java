package dev.funes.kafka.log;

import dev.funes.broker.BrokerError;
import dev.funes.broker.BrokerErrors;
import dev.funes.broker.NamedPartition;
import dev.funes.broker.PartitionTransaction;
import dev.funes.broker.TopologyApi;
import dev.funes.kafka.api.ItemCalls;
import dev.funes.kafka.api.KafkaRequest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;

/**
 * Handles DescribeProducers. It lists only producers with an open transaction. A partition that a
 * request repeats is returned once.
 */
final class DescribeProducersHandler {
  private final TopologyApi topology;

  DescribeProducersHandler(TopologyApi topology) {
    this.topology = topology;
  }

  CompletableFuture<DescribeProducersResponseData> handle(
      KafkaRequest request, DescribeProducersRequestData data) {
    List<NamedPartition> partitions =
        data.topics().stream()
            .flatMap(topic ->
                topic.partitionIndexes().stream()
                    .map(index -> new NamedPartition(topic.name(), index)))
            .distinct()
            .toList();
    return ItemCalls.inOrder(
            partitions,
            partition ->
                topology
                    .openTransactions(request.context(), partition)
                    .thenApply(DescribeProducersHandler::described),
            (_, failure) -> failed(BrokerErrors.from(failure)))
        .thenApply(results -> response(partitions, results));
  }

  private static PartitionResponse described(List<PartitionTransaction> open) {
    return new PartitionResponse()
        .setActiveProducers(
            open.stream()
                .map(each ->
                    new ProducerState()
                        .setProducerId(each.producerId())
                        .setProducerEpoch(each.epoch())
                        .setLastTimestamp(each.joinedMillis())
                        .setCoordinatorEpoch(-1)
                        .setCurrentTxnStartOffset(each.firstOffset().orElse(-1)))
                .toList());
  }

  private static PartitionResponse failed(BrokerError error) {
    return new PartitionResponse()
        .setErrorCode(PartitionErrors.of(error).code())
        .setErrorMessage(error.message());
  }

  private static DescribeProducersResponseData response(
      List<NamedPartition> partitions, List<PartitionResponse> results) {
    Map<String, TopicResponse> topics = new LinkedHashMap<>();
    for (int i = 0; i < partitions.size(); i++) {
      topics
          .computeIfAbsent(partitions.get(i).topic(), name -> new TopicResponse().setName(name))
          .partitions()
          .add(results.get(i).setPartitionIndex(partitions.get(i).partition()));
    }
    return new DescribeProducersResponseData().setTopics(List.copyOf(topics.values()));
  }
}
