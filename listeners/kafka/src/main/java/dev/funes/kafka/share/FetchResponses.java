package dev.funes.kafka.share;

import dev.funes.proto.v1.Delivery;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;

/** Collects the response to one ShareFetch. Not thread-safe. */
final class FetchResponses {
  private final Map<Uuid, Map<Integer, PartitionData>> topics = new LinkedHashMap<>();
  private long recordBytes;

  void acknowledged(PartitionRequest partition, ApiError result) {
    of(partition.topicId(), partition.index())
        .setAcknowledgeErrorCode(result.error().code())
        .setAcknowledgeErrorMessage(result.message());
  }

  void failed(Uuid topicId, int partition, ApiError error) {
    of(topicId, partition).setErrorCode(error.error().code()).setErrorMessage(error.message());
  }

  void acquired(Uuid topicId, List<Delivery> deliveries, TimestampType timestamps) {
    deliveries.stream()
        .collect(Collectors.groupingBy(delivery -> delivery.getReceipt().getPartition()))
        .forEach((partition, leased) -> {
          AcquiredBatches batches = AcquiredBatches.of(leased, timestamps);
          of(topicId, partition).setRecords(batches.records()).setAcquiredRecords(batches.ranges());
          recordBytes += batches.records().sizeInBytes();
        });
  }

  long recordBytes() {
    return recordBytes;
  }

  ShareFetchResponseData build() {
    ShareFetchResponseData response = new ShareFetchResponseData();
    topics.forEach((topicId, partitions) ->
        response
            .responses()
            .add(
                new ShareFetchableTopicResponse()
                    .setTopicId(topicId)
                    .setPartitions(List.copyOf(partitions.values()))));
    return response;
  }

  private PartitionData of(Uuid topicId, int partition) {
    return topics
        .computeIfAbsent(topicId, _ -> new TreeMap<>())
        .computeIfAbsent(
            partition,
            _ ->
                new PartitionData()
                    .setPartitionIndex(partition)
                    .setRecords(MemoryRecords.EMPTY)
                    .setCurrentLeader(
                        new ShareFetchResponseData.LeaderIdAndEpoch()
                            .setLeaderId(-1)
                            .setLeaderEpoch(-1)));
  }
}
