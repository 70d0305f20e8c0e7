package dev.funes.broker.group.coordinator;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The complete assignment of one member.
 *
 * @param granted the partitions that the member may consume
 * @param revoked the partitions that the member must release
 * @param paused true if the group is paused, so the member must not consume
 */
public record FullAssignment(
    long generation, List<Granted> granted, List<Revoked> revoked, boolean paused) {
  public FullAssignment {
    granted = List.copyOf(granted);
    revoked = List.copyOf(revoked);
  }

  /**
   * A partition that the member may consume.
   *
   * @param grantedGeneration the generation in which the member was given the partition
   * @param committedOffset the group's committed offset, or null if it has none
   */
  public record Granted(
      String topic,
      long topicId,
      int partition,
      long grantedGeneration,
      @Nullable Long committedOffset) {

    // Written out because javac drops @Nullable from the implicit constructor.
    public Granted(
        String topic,
        long topicId,
        int partition,
        long grantedGeneration,
        @Nullable Long committedOffset) {
      this.topic = topic;
      this.topicId = topicId;
      this.partition = partition;
      this.grantedGeneration = grantedGeneration;
      this.committedOffset = committedOffset;
    }
  }

  /** A partition that the member must release. */
  public record Revoked(String topic, int partition) {}
}
