package dev.funes.kafka.log;

import dev.funes.broker.FetchPoll;
import dev.funes.broker.FetchResult;
import dev.funes.broker.Isolation;
import dev.funes.broker.LogApi;
import dev.funes.broker.PollSpec;
import dev.funes.kafka.api.FileRecords;
import dev.funes.kafka.api.KafkaRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Serves Fetch as a {@link FetchPoll}. It creates no fetch sessions, so every request lists all its
 * partitions.
 */
final class FetchHandler {
  private final LogApi log;

  FetchHandler(LogApi log) {
    this.log = log;
  }

  /** Ends the poll that is waiting when its connection closes. There is at most one. */
  private static final class LatestPoll implements AutoCloseable {
    private @Nullable FetchPoll poll;

    @Override
    public void close() {
      if (poll != null) {
        poll.close();
      }
    }
  }

  CompletableFuture<FetchResponseData> handle(KafkaRequest request, FetchRequestData data) {
    if (data.sessionEpoch() != FetchMetadata.INITIAL_EPOCH
        && data.sessionEpoch() != FetchMetadata.FINAL_EPOCH) {
      return CompletableFuture.completedFuture(
          new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
    }
    Isolation isolation = IsolationLevels.of(data.isolationLevel());
    FetchBuffers buffers = new FetchBuffers();
    FetchPoll poll =
        log.poll(
            request.context(),
            new PollSpec(
                partitions(data),
                data.minBytes(),
                data.maxBytes(),
                data.maxWaitMs(),
                buffers::allocate,
                request.canSendFiles(),
                isolation));
    LatestPoll latest = request.state(LatestPoll.class, LatestPoll::new);
    latest.poll = poll;
    request.afterResponse(
        () -> {
          buffers.release();
          poll.close();
          if (poll.equals(latest.poll)) {
            latest.poll = null;
          }
        });
    return poll.results().thenApply(results -> response(data, results, request.version()));
  }

  private static List<PollSpec.Partition> partitions(FetchRequestData data) {
    List<PollSpec.Partition> partitions = new ArrayList<>();
    for (var topic : data.topics()) {
      for (var partition : topic.partitions()) {
        partitions.add(
            new PollSpec.Partition(
                topic.topic(),
                partition.partition(),
                partition.fetchOffset(),
                partition.partitionMaxBytes()));
      }
    }
    return partitions;
  }

  private static FetchResponseData response(
      FetchRequestData data, List<FetchResult> results, int version) {
    FetchResponseData response = new FetchResponseData();
    Iterator<FetchResult> next = results.iterator();
    for (var topic : data.topics()) {
      FetchableTopicResponse topicResponse = new FetchableTopicResponse().setTopic(topic.topic());
      response.responses().add(topicResponse);
      for (int i = 0; i < topic.partitions().size(); i++) {
        topicResponse.partitions().add(partition(next.next(), version));
      }
    }
    return response;
  }

  private static PartitionData partition(FetchResult result, int version) {
    PartitionData data =
        new PartitionData()
            .setPartitionIndex(result.partition())
            .setHighWatermark(-1)
            .setRecords(MemoryRecords.EMPTY)
            .setAbortedTransactions(aborted(result));
    return switch (result.content()) {
      case FetchResult.Batches(var bytes) ->
          withRecords(data, MemoryRecords.readableRecords(bytes), result.source());
      case FetchResult.FileBatches batches ->
          withRecords(data, new FileRecords(batches), result.source());
      case FetchResult.OutOfRange _ -> data.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
      case FetchResult.Failed(var error) ->
          data.setErrorCode(PartitionErrors.ofFetch(error, version).code());
      default ->
          throw new IllegalStateException("unexpected result of a poll: " + result.content());
    };
  }

  private static List<AbortedTransaction> aborted(FetchResult result) {
    return result.aborted().isEmpty()
        ? List.of()
        : result.aborted().stream()
            .map(
                each ->
                    new AbortedTransaction()
                        .setProducerId(each.producerId())
                        .setFirstOffset(each.firstOffset()))
            .toList();
  }

  private static PartitionData withRecords(
      PartitionData data, BaseRecords records, FetchResult.Source source) {
    return data.setRecords(records)
        .setHighWatermark(source.endOffset())
        .setLastStableOffset(source.stableOffset())
        .setLogStartOffset(source.logStartOffset());
  }
}
