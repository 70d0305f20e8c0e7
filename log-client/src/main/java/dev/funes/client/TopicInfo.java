package dev.funes.client;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The metadata of a topic.
 *
 * @param name the topic's name
 * @param topicId an id that is never reused, so a re-created topic has a different one
 * @param partitionCount the number of partitions
 * @param settings the topic's settings, with no null components
 * @param configs the configs that were set explicitly, by Kafka's names and ordered by name
 * @param cleanup the cleanup policy and compaction settings
 * @param schema the topic's subject and mode, or {@link TopicSchema#NONE}
 * @param localRetention the limits of tiered storage. Both are set
 * @param deduplication the topic's own deduplication, which its queue can extend. Both values are
 *     set
 * @param keySubject {@code TOPIC-key} if that subject exists. Only {@link Admin#topic} and {@link
 *     Admin#describeTopic} report it
 * @param valueSubject the subject that encodes values: that of {@code schema}, or else {@code
 *     TOPIC-value} if it exists. Only those two methods report the latter
 */
public record TopicInfo(
    String name,
    long topicId,
    int partitionCount,
    TopicSettings settings,
    Map<String, String> configs,
    CleanupSettings cleanup,
    TopicSchema schema,
    LocalRetention localRetention,
    Deduplication deduplication,
    @Nullable String keySubject,
    @Nullable String valueSubject) {
  static final String PROTECT_CONFIG = "protect";

  /** Copies the map. */
  public TopicInfo {
    configs = Collections.unmodifiableMap(new TreeMap<>(configs));
  }

  /** Returns the topic's own protection. A pattern or one of its queues can protect it too. */
  public boolean protect() {
    return Boolean.parseBoolean(configs.get(PROTECT_CONFIG));
  }
}
