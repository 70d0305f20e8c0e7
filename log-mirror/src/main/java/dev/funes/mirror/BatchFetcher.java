package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.TopicPartition;
import dev.funes.record.MirroredBatches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Fetches committed batches from the leaders of the source. Unlike Kafka's consumer, it does not
 * decompress them. Not thread-safe.
 */
final class BatchFetcher implements AutoCloseable {
  /**
   * The first version with tagged fields and the check for truncation, and the last with topic
   * names.
   */
  private static final short VERSION = 12;

  private static final int FETCHES_MAX = 4;
  private static final int WAIT_MILLIS = 200;

  /** A broker exceeds the fetch size for one large batch. After this size, fetches take turns. */
  private static final int LARGE_RESULT_BYTES = 8 << 20;

  private final SourceConnections connections;
  private final int fetchBytes;
  private final int partitionBytes;

  /**
   * A partition moves to the end when it gets batches, because brokers fill a response in order.
   */
  private final Map<TopicPartition, Position> positions = new LinkedHashMap<>();

  // By the id of the broker.
  private final Map<String, Map<TopicPartition, Position>> inFlight = new HashMap<>();
  private final Map<String, Long> lastFetch = new HashMap<>();

  private long fetches;
  private long lastFetchWithBatches;
  private int fetchesMax = FETCHES_MAX;

  /** What a fetch has found in one partition. */
  sealed interface Result {
    TopicPartition partition();
  }

  /** At least one batch. The first may begin before the requested offset. */
  record Batches(TopicPartition partition, List<SourceBatch> batches, boolean fromKafka)
      implements Result {}

  /** The partition is not fetched again until the next {@link #seek}. */
  record Failed(TopicPartition partition, KafkaException cause) implements Result {}

  /** Is replaced whenever it changes, so that its identity tells whether a response is outdated. */
  private static final class Position {
    private final long offset;
    private Optional<Integer> lastEpoch = Optional.empty();
    private @Nullable String lastBroker;
    private long dueNanos = System.nanoTime();

    Position(long offset) {
      this.offset = offset;
    }
  }

  BatchFetcher(ConsumerConfig config) {
    this.fetchBytes = config.getInt(ConsumerConfig.FETCH_MAX_BYTES_CONFIG);
    this.partitionBytes = config.getInt(ConsumerConfig.MAX_PARTITION_FETCH_BYTES_CONFIG);
    this.connections =
        new SourceConnections(
            config,
            () -> positions.keySet().stream().map(TopicPartition::topic).distinct().toList());
  }

  void seek(TopicPartition partition, long offset) {
    positions.put(partition, new Position(offset));
  }

  void retainOnly(Set<TopicPartition> partitions) {
    positions.keySet().retainAll(partitions);
  }

  /**
   * May return early without a result. Throws {@link KafkaException} for a failure that affects all
   * partitions.
   */
  List<Result> poll(Duration timeout) {
    List<Result> results = new ArrayList<>();
    try {
      send();
      List<ClientResponse> responses = connections.poll(timeout);
      responses.forEach(response -> receive(response, results));
    } catch (TopicAuthorizationException e) {
      positions.keySet().stream()
          .filter(each -> e.unauthorizedTopics().contains(each.topic()))
          .toList()
          .forEach(each -> results.add(fail(each, e)));
    }
    return results;
  }

  private void send() {
    if (inFlight.size() >= fetchesMax) {
      return;
    }
    Map<Node, Map<TopicPartition, Position>> byLeader = new HashMap<>();
    long now = System.nanoTime();
    positions.forEach((partition, position) ->
        connections
            .leader(partition)
            .leader
            .filter(
                leader -> now - position.dueNanos >= 0 && !inFlight.containsKey(leader.idString()))
            .ifPresent(leader ->
                byLeader
                    .computeIfAbsent(leader, _ -> new LinkedHashMap<>())
                    .put(partition, position)));
    List<Node> leaders = new ArrayList<>(byLeader.keySet());
    leaders.sort(Comparator.comparing(each -> lastFetch.getOrDefault(each.idString(), 0L)));
    int waitMillis = waitMillis(leaders.size() + inFlight.size());
    for (Node leader : leaders) {
      if (inFlight.size() < fetchesMax && connections.isReady(leader)) {
        var wanted = requireNonNull(byLeader.get(leader));
        connections.send(leader, request(wanted, waitMillis));
        inFlight.put(leader.idString(), wanted);
        lastFetch.put(leader.idString(), ++fetches);
      }
    }
  }

  /** If brokers take turns, idle ones must not hold up a busy one. */
  private int waitMillis(int brokers) {
    if (brokers <= fetchesMax) {
      return WAIT_MILLIS;
    }
    return fetches - lastFetchWithBatches < brokers ? 1 : WAIT_MILLIS * fetchesMax / brokers;
  }

  private AbstractRequest.Builder<FetchRequest> request(
      Map<TopicPartition, Position> wanted, int waitMillis) {
    var partitions =
        new LinkedHashMap<org.apache.kafka.common.TopicPartition, FetchRequest.PartitionData>();
    wanted.forEach((partition, position) ->
        partitions.put(
            KafkaSource.toKafka(partition),
            new FetchRequest.PartitionData(
                Uuid.ZERO_UUID,
                position.offset,
                FetchRequest.INVALID_LOG_START_OFFSET,
                partitionBytes,
                connections.leader(partition).epoch,
                position.lastEpoch)));
    var plain =
        FetchRequest.Builder.forConsumer(VERSION, waitMillis, 1, partitions)
            .isolationLevel(IsolationLevel.READ_COMMITTED)
            .setMaxBytes(fetchBytes);
    return new AbstractRequest.Builder<>(ApiKeys.FETCH, plain.oldestAllowedVersion(), VERSION) {
      @Override
      public FetchRequest build(short version) {
        FetchRequest request = plain.build(version);
        if (version == VERSION) {
          request
              .data()
              .unknownTaggedFields()
              .add(new RawTaggedField(MirroredBatches.APPEND_TIME_TAG, new byte[0]));
        } else {
          request
              .data()
              .topics()
              .forEach(topic -> topic.partitions().forEach(each -> each.setLastFetchedEpoch(-1)));
        }
        return request;
      }
    };
  }

  private void receive(ClientResponse response, List<Result> results) {
    var wanted = requireNonNull(inFlight.remove(response.destination()));
    wanted.entrySet().removeIf(each -> !each.getValue().equals(positions.get(each.getKey())));
    if (response.versionMismatch() != null) {
      wanted.keySet().forEach(each -> results.add(fail(each, response.versionMismatch())));
      return;
    }
    if (!(response.responseBody() instanceof FetchResponse body) || body.error() != Errors.NONE) {
      wanted.values().forEach(this::retryLater);
      return;
    }
    for (var topic : body.data().responses()) {
      for (PartitionData data : topic.partitions()) {
        var partition = new TopicPartition(topic.topic(), data.partitionIndex());
        Position position = wanted.get(partition);
        if (position == null) {
          continue;
        }
        try {
          if (isUsable(partition, position, data, response)) {
            advance(partition, position, data, response.destination(), results);
          }
        } catch (KafkaException e) {
          results.add(fail(partition, e));
        }
      }
    }
  }

  /** Returns false if the fetch must be repeated, and throws if that would not help. */
  private boolean isUsable(
      TopicPartition partition, Position position, PartitionData data, ClientResponse response) {
    Errors error = Errors.forCode(data.errorCode());
    // Before Kafka 2.7, a new leader does not report a truncation, so the caller must check.
    boolean isUnchecked =
        response.requestHeader().apiVersion() < VERSION
            && position.lastBroker != null
            && !position.lastBroker.equals(response.destination());
    if (error == Errors.OFFSET_OUT_OF_RANGE || isUnchecked) {
      throw new OffsetOutOfRangeException(Map.of(KafkaSource.toKafka(partition), position.offset));
    }
    if (FetchResponse.isDivergingEpoch(data)) {
      throw new KafkaException("it was truncated after a leader change");
    }
    if (error == Errors.NONE) {
      return true;
    }
    if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
      throw new TopicAuthorizationException(Set.of(partition.topic()));
    }
    boolean isTemporary =
        error == Errors.UNKNOWN_SERVER_ERROR
            || (error != Errors.CORRUPT_MESSAGE && error.exception() instanceof RetriableException);
    if (!isTemporary) {
      throw error.exception();
    }
    retryLater(position);
    return false;
  }

  private void advance(
      TopicPartition partition,
      Position position,
      PartitionData data,
      String broker,
      List<Result> results) {
    boolean fromKafka = !connections.isInFunes(partition.topic());
    List<SourceBatch> batches = FetchedBatches.of(data, fromKafka);
    if (batches.isEmpty() || batches.getLast().nextOffset() <= position.offset) {
      return;
    }
    Position next = new Position(batches.getLast().nextOffset());
    next.lastEpoch =
        Optional.of(batches.getLast().parsed().partitionLeaderEpoch()).filter(epoch -> epoch >= 0);
    next.lastBroker = broker;
    positions.remove(partition);
    positions.put(partition, next);
    lastFetchWithBatches = fetches;
    if (FetchResponse.recordsSize(data) > LARGE_RESULT_BYTES) {
      fetchesMax = 1;
    }
    results.add(new Batches(partition, batches, fromKafka));
  }

  private void retryLater(Position position) {
    position.dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS);
    connections.refresh();
  }

  private Failed fail(TopicPartition partition, KafkaException cause) {
    positions.remove(partition);
    return new Failed(partition, cause);
  }

  @Override
  public void close() {
    connections.close();
  }
}
