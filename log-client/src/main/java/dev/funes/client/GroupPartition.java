package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * A consumer group's progress in one partition.
 *
 * @param partition the partition
 * @param memberId the member that owns the partition; empty if none
 * @param revoking true if that member has been asked to release the partition
 * @param storedOffset the committed offset, or null if there is none
 * @param commitTimeMillis the commit time in epoch milliseconds, or null if there is none
 * @param metadata the free text that was committed with the offset
 * @param logStartOffset the offset of the oldest retained record
 * @param endOffset the next offset to be written
 * @param lagRecords the number of unread records, excluding deleted ones; null if there is no
 *     committed offset or the partition has no leader
 * @param lagMillis the age of the oldest unread record; 0 if there is no lag, null if unknown
 * @param recordsPerSecond the rate at which records were committed over the last minute
 */
public record GroupPartition(
    TopicPartition partition,
    String memberId,
    boolean revoking,
    @Nullable Long storedOffset,
    @Nullable Long commitTimeMillis,
    String metadata,
    long logStartOffset,
    long endOffset,
    @Nullable Long lagRecords,
    @Nullable Long lagMillis,
    double recordsPerSecond) {
  /** Creates a description of one partition. */
  public GroupPartition(
      TopicPartition partition,
      String memberId,
      boolean revoking,
      @Nullable Long storedOffset,
      @Nullable Long commitTimeMillis,
      String metadata,
      long logStartOffset,
      long endOffset,
      @Nullable Long lagRecords,
      @Nullable Long lagMillis,
      double recordsPerSecond) {
    this.partition = partition;
    this.memberId = memberId;
    this.revoking = revoking;
    this.storedOffset = storedOffset;
    this.commitTimeMillis = commitTimeMillis;
    this.metadata = metadata;
    this.logStartOffset = logStartOffset;
    this.endOffset = endOffset;
    this.lagRecords = lagRecords;
    this.lagMillis = lagMillis;
    this.recordsPerSecond = recordsPerSecond;
  }

  /**
   * Returns true if the committed offset is outside the log, usually because retention deleted
   * records that the group had not read. Returns false if the lag is unknown.
   */
  public boolean isOffsetOutOfRange() {
    return storedOffset != null
        && lagRecords != null
        && (storedOffset < logStartOffset || storedOffset > endOffset);
  }
}
