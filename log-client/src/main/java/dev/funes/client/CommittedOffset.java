package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * A consumer group's committed offset in one partition.
 *
 * @param partition the partition
 * @param offset the offset of the next record to read
 * @param leaderEpoch the leader epoch of the last record read, or null if unknown
 * @param metadata free text supplied by the consumer, at most 4,096 bytes
 * @param commitTimeMillis the commit time in epoch milliseconds, set by the cluster
 */
public record CommittedOffset(
    TopicPartition partition,
    long offset,
    @Nullable Integer leaderEpoch,
    String metadata,
    long commitTimeMillis) {
  /** Creates an offset to commit, without a leader epoch or metadata. */
  public static CommittedOffset of(TopicPartition partition, long offset) {
    return new CommittedOffset(partition, offset, null, "", 0);
  }
}
