package dev.funes.chaos.workload;

import dev.funes.chaos.history.KafkaPlan;
import dev.funes.chaos.history.RunInfo.TopicPlan;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How much the clients of a run do.
 *
 * @param topics that are written to; created if they do not exist
 * @param idempotentProducers of small records, which retry until they know the result
 * @param plainProducers of small records, which send once, without a producer id
 * @param recordsPerSecond of all producers of small records together
 * @param valueBytesMax of a small record; sizes vary from 64 bytes up
 * @param bulk what one more idempotent producer sends in large batches
 * @param groups of consumers
 * @param membersPerGroup at the same time; some leave, crash and come back
 * @param nodeReaders whether each node has a reader that reads only that node's replicas
 * @param deliveryTimeout of the idempotent producers
 * @param kafka the Kafka clients that run beside the native ones
 */
public record WorkloadSettings(
    List<TopicPlan> topics,
    int idempotentProducers,
    int plainProducers,
    int recordsPerSecond,
    int valueBytesMax,
    BulkLoad bulk,
    int groups,
    int membersPerGroup,
    boolean nodeReaders,
    Duration deliveryTimeout,
    KafkaLoad kafka) {

  public WorkloadSettings {
    topics = List.copyOf(topics);
    if (bulk.isEnabled() && topics.stream().noneMatch(each -> each.name().equals(bulk.topic()))) {
      throw new IllegalArgumentException("bulk: " + bulk.topic() + " is not one of the topics");
    }
  }

  /** The same with another rate of small records. */
  public WorkloadSettings withRecordsPerSecond(int records) {
    return new WorkloadSettings(
        topics,
        idempotentProducers,
        plainProducers,
        records,
        valueBytesMax,
        bulk,
        groups,
        membersPerGroup,
        nodeReaders,
        deliveryTimeout,
        kafka);
  }

  /** The same with a share of the bulk load. */
  public WorkloadSettings withBulkShare(double share) {
    BulkLoad less =
        new BulkLoad(bulk.topic(), (int) (bulk.bytesPerSecond() * share), bulk.batchBytesMax());
    return new WorkloadSettings(
        topics,
        idempotentProducers,
        plainProducers,
        recordsPerSecond,
        valueBytesMax,
        less,
        groups,
        membersPerGroup,
        nodeReaders,
        deliveryTimeout,
        kafka);
  }

  /** The same with other Kafka clients. */
  public WorkloadSettings withKafka(KafkaLoad other) {
    return new WorkloadSettings(
        topics,
        idempotentProducers,
        plainProducers,
        recordsPerSecond,
        valueBytesMax,
        bulk,
        groups,
        membersPerGroup,
        nodeReaders,
        deliveryTimeout,
        other);
  }

  /**
   * The ids and names of the Kafka clients. Their producer ids follow that of the bulk producer.
   */
  public KafkaPlan kafkaPlan() {
    return new KafkaPlan(
        IntStream.rangeClosed(1, kafka.producers()).mapToObj(i -> bulkProducer() + i).toList(),
        kafka.isEnabled() ? List.of(KafkaReader.NAME) : List.of(),
        kafka.groups().stream().map(KafkaLoad.Protocol::groupId).toList());
  }

  /** The ids of the producers whose sends are deduplicated. */
  public List<Integer> idempotent() {
    IntStream bulkIds = bulk.isEnabled() ? IntStream.of(bulkProducer()) : IntStream.empty();
    IntStream nativeIds = IntStream.concat(IntStream.range(0, idempotentProducers), bulkIds);
    return Stream.concat(nativeIds.boxed(), kafkaPlan().producers().stream()).toList();
  }

  /** The id of the bulk producer; it follows those of the idempotent and plain producers. */
  int bulkProducer() {
    return idempotentProducers + plainProducers;
  }
}
