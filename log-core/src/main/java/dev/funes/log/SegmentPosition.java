package dev.funes.log;

/**
 * The extent of one segment at a checkpoint.
 *
 * @param baseOffset the offset of its first record, which also names its file
 * @param positionBytes the total size of its complete batches; above 0
 * @param headersCrc a CRC-32C over each batch header up to and including the batch's own CRC.
 *     Together they cover every byte, including the base offset and leader epoch
 * @param firstAppendMillis the leader's time of its first append
 * @param lastAppendMillis the leader's time of its last append
 * @param generation the Raft index of the swap that installed it; 0 if it was never rewritten
 */
public record SegmentPosition(
    long baseOffset,
    int positionBytes,
    int headersCrc,
    long firstAppendMillis,
    long lastAppendMillis,
    long generation) {}
