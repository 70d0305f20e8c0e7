package dev.funes.kafka.log;

import dev.funes.broker.Isolation;
import dev.funes.broker.LogApi;
import dev.funes.broker.OffsetQuery;
import dev.funes.broker.OffsetResult;
import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/** Looks up offsets in the partitions that this node leads. */
final class ListOffsetsHandler {
  private static final int MAX_TIMESTAMP_VERSION = 7;
  private static final int EARLIEST_LOCAL_VERSION = 8;
  private static final int LATEST_TIERED_VERSION = 9;
  private static final int PENDING_UPLOAD_VERSION = 11;

  private final LogApi log;

  ListOffsetsHandler(LogApi log) {
    this.log = log;
  }

  CompletableFuture<ListOffsetsResponseData> handle(
      KafkaRequest request, ListOffsetsRequestData data) {
    Isolation isolation = IsolationLevels.of(data.isolationLevel());
    ListOffsetsResponseData response = new ListOffsetsResponseData();
    List<OffsetQuery> queries = new ArrayList<>();
    List<ListOffsetsPartitionResponse> pending = new ArrayList<>();
    for (var topic : data.topics()) {
      ListOffsetsTopicResponse topicResponse = new ListOffsetsTopicResponse().setName(topic.name());
      response.topics().add(topicResponse);
      for (var partition : topic.partitions()) {
        var partitionResponse =
            new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
        topicResponse.partitions().add(partitionResponse);
        OffsetQuery.Position position =
            position(partition.timestamp(), request.version(), isolation);
        if (position == null) {
          partitionResponse.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
        } else {
          queries.add(
              new OffsetQuery(topic.name(), partition.partitionIndex(), position, isolation));
          pending.add(partitionResponse);
        }
      }
    }
    return log.listOffsets(request.context().withoutForwarding(), queries)
        .thenApply(results -> {
          for (int i = 0; i < results.size(); i++) {
            fill(pending.get(i), queries.get(i).position(), results.get(i));
          }
          return response;
        });
  }

  private static OffsetQuery.@Nullable Position position(
      long timestamp, int version, Isolation isolation) {
    if (timestamp >= 0) {
      return new OffsetQuery.AtTime(timestamp);
    }
    if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
      return isolation == Isolation.READ_COMMITTED
          ? new OffsetQuery.Stable()
          : new OffsetQuery.Latest();
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
      return new OffsetQuery.Earliest();
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP
        && version >= EARLIEST_LOCAL_VERSION) {
      return new OffsetQuery.EarliestLocal();
    }
    if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP
        && version >= LATEST_TIERED_VERSION) {
      return new OffsetQuery.TierEnd();
    }
    if (timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP
        && version >= PENDING_UPLOAD_VERSION) {
      return new OffsetQuery.EarliestPendingUpload();
    }
    return timestamp == ListOffsetsRequest.MAX_TIMESTAMP && version >= MAX_TIMESTAMP_VERSION
        ? new OffsetQuery.MaxTimestamp()
        : null;
  }

  /** Offset and timestamp stay at -1 if a search by time finds no record. */
  private static void fill(
      ListOffsetsPartitionResponse response, OffsetQuery.Position position, OffsetResult result) {
    switch (result) {
      case OffsetResult.Failed(var error) ->
          response.setErrorCode(PartitionErrors.of(error).code());
      case OffsetResult.Found(long offset, var timestamp, var _, var leaderEpoch) -> {
        if (timestamp.isPresent()) {
          response.setOffset(offset).setTimestamp(timestamp.getAsLong());
          leaderEpoch.ifPresent(response::setLeaderEpoch);
        } else if (position instanceof OffsetQuery.TierEnd) {
          response.setOffset(offset - 1);
        } else if (!(position instanceof OffsetQuery.AtTime
            || position instanceof OffsetQuery.MaxTimestamp)) {
          response.setOffset(offset);
        }
      }
    }
  }
}
