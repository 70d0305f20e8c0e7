package dev.funes.replication.compaction;

/**
 * What a node's compactor has done since the node started, and what waits for it.
 *
 * @param running true during a pass
 * @param passes the completed passes
 * @param failedPasses the passes that ended with a problem, which excludes changes of leadership
 * @param readBytes the bytes read from segments
 * @param writtenBytes the bytes of rewritten segments that were proposed
 * @param removedBytes the bytes by which completed passes shrank their partitions
 * @param dirtyBytes the cleanable bytes that no pass has covered, in the partitions that the node
 *     leads, as of the last check
 * @param failingPartitions the partitions whose last pass failed
 */
public record CompactionStatus(
    boolean running,
    long passes,
    long failedPasses,
    long readBytes,
    long writtenBytes,
    long removedBytes,
    long dirtyBytes,
    int failingPartitions) {}
