package dev.funes.kafka.log;

import dev.funes.broker.Broker;
import dev.funes.broker.ErrorCode;
import dev.funes.broker.FetchPoll;
import dev.funes.broker.FetchResult;
import dev.funes.broker.Isolation;
import dev.funes.broker.PollSpec;
import dev.funes.cluster.ClusterView;
import dev.funes.cluster.NodeId;
import dev.funes.cluster.Topic;
import dev.funes.kafka.api.FileRecords;
import dev.funes.kafka.api.KafkaRequest;
import dev.funes.kafka.api.TopicUuids;
import dev.funes.kafka.log.FetchSession.PartitionKey;
import dev.funes.kafka.log.FetchSession.Wanted;
import dev.funes.record.MirroredBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Serves Fetch as a {@link FetchPoll} of the partitions in the connection's {@link FetchSession}.
 */
final class FetchHandler {
  private static final int TOPIC_ID_VERSION = 13;

  /** Some clients with earlier versions would deliver a marker as a record. */
  private static final int SKIPS_MARKERS_VERSION = 11;

  private final Broker broker;
  private final TopicUuids uuids;
  private final NearbyReplicas nearby;
  private final Semaphore sessionBytes = new Semaphore(FetchSession.NODE_BYTES_MAX);

  FetchHandler(Broker broker) {
    this.broker = broker;
    this.nearby = new NearbyReplicas(broker);
    this.uuids = new TopicUuids(broker.view().placement().clusterId());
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
    Isolation isolation = IsolationLevels.of(data.isolationLevel());
    boolean byTopicId = request.version() >= TOPIC_ID_VERSION;
    FetchSession session = request.state(FetchSession.class, () -> new FetchSession(sessionBytes));
    Errors problem = session.update(data, byTopicId);
    if (problem != Errors.NONE) {
      return CompletableFuture.completedFuture(
          new FetchResponseData().setErrorCode(problem.code()));
    }
    List<PollSpec.Partition> known = new ArrayList<>();
    List<PartitionKey> keys = new ArrayList<>();
    List<PartitionKey> unknown = new ArrayList<>();
    ClusterView view = broker.view();
    for (Wanted each : session.takePartitions()) {
      PartitionKey key = each.key();
      Topic topic = byTopicId ? uuids.topic(view, key.topicId()) : null;
      if (byTopicId && topic == null) {
        unknown.add(key);
        continue;
      }
      keys.add(key);
      known.add(
          new PollSpec.Partition(
              topic == null ? key.topic() : topic.name(),
              topic == null ? 0 : topic.topicId(),
              key.partition(),
              each.offset(),
              each.bytesMax()));
    }
    // The partitions that move are read all the same, which checks the permission and the offset.
    Map<Integer, NodeId> moved = nearby.choose(request, data.rackId(), known);
    FetchBuffers buffers = new FetchBuffers();
    FetchPoll poll =
        broker
            .log()
            .poll(
                request.context(),
                new PollSpec(
                    known,
                    data.minBytes(),
                    data.maxBytes(),
                    moved.isEmpty() ? data.maxWaitMs() : 0,
                    buffers::allocate,
                    request.canSendFiles(),
                    isolation,
                    endMarker(request.version(), data),
                    /* fromFollower= */ !data.rackId().isEmpty()));
    LatestPoll latest = request.state(LatestPoll.class, LatestPoll::new);
    latest.poll = poll;
    request.afterResponse(() -> {
      buffers.release();
      poll.close();
      if (poll.equals(latest.poll)) {
        latest.poll = null;
      }
    });
    boolean wantsAppendTimes =
        data.unknownTaggedFields().stream()
            .anyMatch(field -> field.tag() == MirroredBatches.APPEND_TIME_TAG);
    return poll.results()
        .thenApply(results -> {
          FetchResponseData response = new FetchResponseData().setSessionId(session.id());
          for (int i = 0; i < keys.size(); i++) {
            PartitionData result = partition(results.get(i), request.version());
            if (wantsAppendTimes) {
              addAppendTime(result, results.get(i).appendMillis());
            }
            NodeId follower = moved.get(i);
            if (follower != null && result.errorCode() == Errors.NONE.code()) {
              result
                  .setRecords(MemoryRecords.EMPTY)
                  .setAbortedTransactions(List.of())
                  .setPreferredReadReplica(follower.value());
            }
            add(response, session, keys.get(i), result);
          }
          for (PartitionKey key : unknown) {
            PartitionData failed = empty(key.partition());
            add(response, session, key, failed.setErrorCode(Errors.UNKNOWN_TOPIC_ID.code()));
          }
          return response;
        });
  }

  private static void addAppendTime(PartitionData result, long millis) {
    if (millis >= 0) {
      byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(millis).array();
      result.unknownTaggedFields().add(new RawTaggedField(MirroredBatches.APPEND_TIME_TAG, value));
    }
  }

  /**
   * kafka-go can deliver a marker at any offset. It sends a log start offset, which Kafka's
   * consumer and kafka-python leave unset. kafka-python 2.0 only drops records before its position;
   * the releases with fetch sessions skip markers.
   */
  private static PollSpec.EndMarker endMarker(int version, FetchRequestData data) {
    if (version >= SKIPS_MARKERS_VERSION) {
      return PollSpec.EndMarker.IN_GAP;
    }
    if (data.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .anyMatch(partition -> partition.logStartOffset() >= 0)) {
      return PollSpec.EndMarker.NONE;
    }
    return data.sessionEpoch() >= 0 ? PollSpec.EndMarker.IN_GAP : PollSpec.EndMarker.BEFORE_GAP;
  }

  private static void add(
      FetchResponseData response, FetchSession session, PartitionKey key, PartitionData result) {
    if (!session.report(key, result)) {
      return;
    }
    List<FetchableTopicResponse> topics = response.responses();
    if (topics.isEmpty()
        || !topics.getLast().topic().equals(key.topic())
        || !topics.getLast().topicId().equals(key.topicId())) {
      topics.add(new FetchableTopicResponse().setTopic(key.topic()).setTopicId(key.topicId()));
    }
    topics.getLast().partitions().add(result);
  }

  private static PartitionData empty(int partition) {
    return new PartitionData()
        .setPartitionIndex(partition)
        .setHighWatermark(-1)
        .setRecords(MemoryRecords.EMPTY);
  }

  private static PartitionData partition(FetchResult result, int version) {
    PartitionData data = empty(result.partition()).setAbortedTransactions(aborted(result));
    return switch (result.content()) {
      case FetchResult.Batches(var bytes) ->
          withRecords(data, MemoryRecords.readableRecords(bytes), result.source());
      case FetchResult.FileBatches batches ->
          withRecords(data, new FileRecords(batches), result.source());
      case FetchResult.OutOfRange _ -> data.setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code());
      case FetchResult.Failed(var error)
          when version >= TOPIC_ID_VERSION && error.code() == ErrorCode.UNKNOWN_TOPIC ->
          data.setErrorCode(Errors.UNKNOWN_TOPIC_ID.code());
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
            .map(each ->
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
