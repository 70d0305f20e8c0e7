package dev.funes.chaos.history;

import dev.funes.client.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The description of a run, stored as {@code run.json}.
 *
 * @param runId written into every record, to detect records of other runs
 * @param seed the random seed
 * @param name the scenario
 * @param startedMillis the start, in epoch milliseconds
 * @param topics in the order that numbers the partitions
 * @param idempotent the ids of the idempotent producers
 * @param kafka the Kafka clients
 * @param limits the limits of the checks
 * @param repeat the command that repeats the run
 */
public record RunInfo(
    int runId,
    long seed,
    String name,
    long startedMillis,
    List<TopicPlan> topics,
    List<Integer> idempotent,
    KafkaPlan kafka,
    CheckLimits limits,
    String repeat) {
  public RunInfo {
    topics = List.copyOf(topics);
    idempotent = List.copyOf(idempotent);
    kafka = Objects.requireNonNullElse(kafka, KafkaPlan.NONE); // Older histories lack the field.
  }

  /** A run without Kafka clients. */
  public RunInfo(
      int runId,
      long seed,
      String name,
      long startedMillis,
      List<TopicPlan> topics,
      List<Integer> idempotent,
      CheckLimits limits,
      String repeat) {
    this(runId, seed, name, startedMillis, topics, idempotent, KafkaPlan.NONE, limits, repeat);
  }

  /**
   * A topic that the run writes to.
   *
   * @param segmentBytes the segment size; 0 for the default
   * @param retentionBytes the minimum size retained per partition; 0 for unlimited
   */
  public record TopicPlan(String name, int partitions, long segmentBytes, long retentionBytes) {
    /** Returns a topic with unlimited retention. */
    public static TopicPlan of(String name, int partitions, long segmentBytes) {
      return new TopicPlan(name, partitions, segmentBytes, 0);
    }

    /** Returns a copy with this retention size. */
    public TopicPlan keeping(long bytes) {
      return new TopicPlan(name, partitions, segmentBytes, bytes);
    }
  }

  /** The topic that the partition with this number belongs to. */
  public TopicPlan topicOf(int part) {
    int left = part;
    for (TopicPlan topic : topics) {
      if (left < topic.partitions()) {
        return topic;
      }
      left -= topic.partitions();
    }
    throw new IndexOutOfBoundsException("partition number " + part);
  }

  /** The index within its topic of the partition with this number. */
  public int indexInTopic(int part) {
    return partitions().get(part).partition();
  }

  /** Returns all partitions. Histories identify a partition by its index in this list. */
  public List<TopicPartition> partitions() {
    List<TopicPartition> all = new ArrayList<>();
    for (TopicPlan topic : topics) {
      for (int i = 0; i < topic.partitions(); i++) {
        all.add(new TopicPartition(topic.name(), i));
      }
    }
    return List.copyOf(all);
  }

  /** Returns a partition's display name. */
  public String partitionName(int part) {
    List<TopicPartition> all = partitions();
    return part >= 0 && part < all.size() ? all.get(part).toString() : "partition " + part;
  }

  /** The number of each partition. */
  public Map<TopicPartition, Integer> numbers() {
    Map<TopicPartition, Integer> numbers = new HashMap<>();
    List<TopicPartition> all = partitions();
    for (int i = 0; i < all.size(); i++) {
      numbers.put(all.get(i), i);
    }
    return numbers;
  }
}
