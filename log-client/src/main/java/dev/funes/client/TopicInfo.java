package dev.funes.client;

/**
 * The metadata of a topic.
 *
 * @param name the topic's name
 * @param topicId an id that is never reused, so a re-created topic has a different one
 * @param partitionCount the number of partitions
 * @param settings the topic's settings, with no null components
 */
public record TopicInfo(String name, long topicId, int partitionCount, TopicSettings settings) {}
