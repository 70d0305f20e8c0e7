package dev.funes.broker;

/**
 * Whether a listener creates a missing topic, in protocols that let clients ask for that.
 *
 * @param partitions the partition count of a topic that is created this way
 */
public record TopicAutoCreation(boolean enabled, int partitions) {
  public static final TopicAutoCreation DEFAULTS = new TopicAutoCreation(true, 1);
}
