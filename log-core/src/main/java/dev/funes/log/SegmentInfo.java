package dev.funes.log;

/**
 * Describes one segment of a partition at one moment.
 *
 * @param nextOffset the offset after its last one
 * @param generation the Raft index of the swap that installed it; 0 if it is as it was appended
 * @param firstAppendMillis the leader's time of its first append
 * @param lastAppendMillis the leader's time of its last append
 * @param maxTimestampMillis the greatest record timestamp; negative if no record has one
 */
public record SegmentInfo(
    long baseOffset,
    long nextOffset,
    int sizeBytes,
    long generation,
    long firstAppendMillis,
    long lastAppendMillis,
    long maxTimestampMillis) {}
