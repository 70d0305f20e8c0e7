package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * A change of one committed offset.
 *
 * @param topic the topic name, or {@code (deleted topic ID)} if the topic no longer exists
 * @param partition the partition number
 * @param from the previous offset, or null if there was none
 * @param to the new offset, or null if it was deleted
 */
public record OffsetChange(String topic, int partition, @Nullable Long from, @Nullable Long to) {}
