package dev.funes.client;

import java.util.List;

/**
 * Selects the partitions of a topic for an offset reset.
 *
 * @param topic the topic
 * @param partitions the partition numbers; empty means all
 */
public record ResetTopic(String topic, List<Integer> partitions) {
  /** Copies the list. */
  public ResetTopic {
    partitions = List.copyOf(partitions);
  }

  /** Selects all partitions of a topic. */
  public static ResetTopic all(String topic) {
    return new ResetTopic(topic, List.of());
  }
}
