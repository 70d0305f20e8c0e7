package dev.funes.mirror;

import static java.util.Objects.requireNonNull;

import dev.funes.client.MirrorInfo;
import dev.funes.client.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Reads the metadata of a cluster that speaks Kafka's protocol. Methods throw {@link
 * MirrorException}. Thread-safe.
 */
public final class KafkaSource implements AutoCloseable {
  private static final int FETCH_BYTES_MAX = 4 << 20;

  private final String address;
  private final Duration timeout;
  private final SourceLogin login;
  private final AdminClient admin;
  private final String idPrefix;

  /** A topic, with an id that also identifies its cluster. */
  record Topic(String name, String id, int partitionCount) {
    List<TopicPartition> partitions() {
      return IntStream.range(0, partitionCount)
          .mapToObj(each -> new TopicPartition(name, each))
          .toList();
    }
  }

  /** The log start offset, the stable offset and the end offset of a partition. */
  record Extent(long start, long stable, long end) {}

  /**
   * Connects to the source.
   *
   * @param properties settings of Kafka's clients, such as those for TLS and SASL
   * @throws IllegalArgumentException if the address or a setting is invalid
   */
  public KafkaSource(String address, Map<String, String> properties, Duration timeout) {
    this.address = address;
    this.timeout = timeout;
    this.login = new SourceLogin(address, properties, timeout);
    this.admin = login.openAdmin();
    try {
      this.idPrefix = "kafka/" + get(admin.describeCluster().clusterId()) + "/";
    } catch (MirrorException e) {
      close();
      throw login.explain(e);
    }
  }

  String address() {
    return address;
  }

  Duration timeout() {
    return timeout;
  }

  AdminClient admin() {
    return admin;
  }

  boolean isSourceOf(MirrorInfo mirror) {
    return mirror.sourceId().startsWith(idPrefix);
  }

  /** Returns a fetcher whose responses have at most this size, unless one batch is larger. */
  BatchFetcher newFetcher(int bytesMax) {
    Map<String, Object> config = new HashMap<>(login.settings());
    config.putIfAbsent("fetch.max.bytes", Math.min(bytesMax, FETCH_BYTES_MAX));
    config.putIfAbsent("receive.buffer.bytes", -1);
    // The following are not used, but must be valid.
    config.keySet().removeIf(key -> key.startsWith("group.") || key.equals("enable.auto.commit"));
    config.put("key.deserializer", ByteArrayDeserializer.class);
    config.put("value.deserializer", ByteArrayDeserializer.class);
    try {
      return new BatchFetcher(new ConsumerConfig(config));
    } catch (KafkaException e) {
      throw login.invalid(e);
    }
  }

  Set<String> topicNames() {
    return get(admin.listTopics().names());
  }

  /** Leaves out the topics that do not exist. */
  Map<String, Topic> describe(Collection<String> names) {
    Map<String, Topic> topics = new TreeMap<>();
    admin
        .describeTopics(names)
        .topicNameValues()
        .forEach((name, result) -> {
          try {
            var found = get(result);
            topics.put(
                name, new Topic(name, idPrefix + found.topicId(), found.partitions().size()));
          } catch (MirrorException e) {
            if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
              throw e;
            }
          }
        });
    return topics;
  }

  /** Leaves out the partitions that are offline. */
  Map<TopicPartition, Extent> extents(Collection<TopicPartition> partitions) {
    var starts = offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
    var stable = offsets(starts.keySet(), OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
    Map<TopicPartition, Extent> extents = new HashMap<>();
    offsets(stable.keySet(), OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED)
        .forEach((each, end) ->
            extents.put(
                each,
                new Extent(
                    requireNonNull(starts.get(each)), requireNonNull(stable.get(each)), end)));
    return extents;
  }

  private Map<TopicPartition, Long> offsets(
      Collection<TopicPartition> partitions, OffsetSpec which, IsolationLevel isolation) {
    var result =
        admin.listOffsets(
            partitions.stream().collect(Collectors.toMap(KafkaSource::toKafka, _ -> which)),
            new ListOffsetsOptions(isolation));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (TopicPartition each : partitions) {
      try {
        offsets.put(each, get(result.partitionResult(toKafka(each))).offset());
      } catch (MirrorException e) {
        if (e.kind() != MirrorException.Kind.UNREACHABLE) {
          throw e;
        }
      }
    }
    return offsets;
  }

  <T> T get(KafkaFuture<T> result) {
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw MirrorException.ofSource(address, Objects.requireNonNullElse(e.getCause(), e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw MirrorException.ofSource(address, e);
    }
  }

  static org.apache.kafka.common.TopicPartition toKafka(TopicPartition partition) {
    return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
  }

  static TopicPartition fromKafka(org.apache.kafka.common.TopicPartition partition) {
    return new TopicPartition(partition.topic(), partition.partition());
  }

  @Override
  public void close() {
    admin.close(Duration.ZERO);
  }
}
