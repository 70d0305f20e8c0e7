package dev.funes.client;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The metadata of a topic.
 *
 * @param name the topic's name
 * @param topicId an id that is never reused, so a re-created topic has a different one
 * @param partitionCount the number of partitions
 * @param settings the topic's settings, with no null components
 * @param configs the configs that were set explicitly, by Kafka's names and ordered by name
 */
public record TopicInfo(
    String name,
    long topicId,
    int partitionCount,
    TopicSettings settings,
    Map<String, String> configs) {
  /** Copies the configs. */
  public TopicInfo {
    configs = Collections.unmodifiableMap(new TreeMap<>(configs));
  }

  /** Creates the metadata of a topic without configs. */
  public TopicInfo(String name, long topicId, int partitionCount, TopicSettings settings) {
    this(name, topicId, partitionCount, settings, Map.of());
  }
}
