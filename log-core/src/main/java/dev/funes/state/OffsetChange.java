package dev.funes.state;

import org.jspecify.annotations.Nullable;

/**
 * A change of one partition's committed offset.
 *
 * @param from the previous offset; null if there was none
 * @param to the new offset; null if it was deleted
 */
public record OffsetChange(long topicId, int partition, @Nullable Long from, @Nullable Long to) {

  // Explicit, so that other modules see the nullability annotations.
  public OffsetChange(long topicId, int partition, @Nullable Long from, @Nullable Long to) {
    this.topicId = topicId;
    this.partition = partition;
    this.from = from;
    this.to = to;
  }
}
