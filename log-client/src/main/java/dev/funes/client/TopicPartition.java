package dev.funes.client;

import java.util.Comparator;

/** Identifies a partition of a topic. Instances sort by topic name and then by partition number. */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {
  private static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  /**
   * Validates the partition number.
   *
   * @throws IllegalArgumentException if it is negative
   */
  public TopicPartition {
    if (partition < 0) {
      throw new IllegalArgumentException("partition: " + partition + " is negative");
    }
  }

  @Override
  public int compareTo(TopicPartition other) {
    return ORDER.compare(this, other);
  }

  /** Returns the topic and the partition number, such as {@code orders-3}. */
  @Override
  public String toString() {
    return topic + "-" + partition;
  }
}
