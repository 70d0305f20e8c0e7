package dev.funes.chaos.workload;

import dev.funes.chaos.history.RunInfo.TopicPlan;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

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
    Duration deliveryTimeout) {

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
        deliveryTimeout);
  }

  /** The ids of the producers whose sends are deduplicated. */
  public List<Integer> idempotent() {
    IntStream bulkIds = bulk.isEnabled() ? IntStream.of(bulkProducer()) : IntStream.empty();
    return IntStream.concat(IntStream.range(0, idempotentProducers), bulkIds).boxed().toList();
  }

  /** The id of the bulk producer; it follows those of the idempotent and plain producers. */
  int bulkProducer() {
    return idempotentProducers + plainProducers;
  }
}
