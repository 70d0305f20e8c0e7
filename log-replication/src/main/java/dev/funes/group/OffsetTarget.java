package dev.funes.group;

import org.jspecify.annotations.Nullable;

/**
 * The desired committed offset of a partition.
 *
 * @param offset null to delete the committed offset
 */
public record OffsetTarget(long topicId, int partition, @Nullable Long offset) {

  // Explicit, so that other modules see the nullability annotations.
  public OffsetTarget(long topicId, int partition, @Nullable Long offset) {
    if (topicId < 1 || partition < 0 || (offset != null && offset < 0)) {
      throw new IllegalArgumentException(
          "expected a partition and an offset from 0, was %d/%d at %s"
              .formatted(topicId, partition, offset == null ? "no offset" : offset));
    }
    this.topicId = topicId;
    this.partition = partition;
    this.offset = offset;
  }
}
