package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * The new committed offset of one partition, for {@link ResetTo.Targets}.
 *
 * @param partition the partition
 * @param offset the new offset, or null to delete the committed offset
 */
public record OffsetTarget(TopicPartition partition, @Nullable Long offset) {
  /**
   * Creates a target.
   *
   * @throws IllegalArgumentException if the offset is negative
   */
  // Written out: javac drops the @Nullable of the components from a compact constructor.
  public OffsetTarget(TopicPartition partition, @Nullable Long offset) {
    if (offset != null && offset < 0) {
      throw new IllegalArgumentException("offset: " + offset + " is negative");
    }
    this.partition = partition;
    this.offset = offset;
  }

  /** Creates a target from a committed offset, for example to copy it to another group. */
  public static OffsetTarget of(CommittedOffset stored) {
    return new OffsetTarget(stored.partition(), stored.offset());
  }
}
