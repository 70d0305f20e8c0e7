package dev.funes.client;

/**
 * The progress of a replica that is copying a checkpoint, because it is new or has fallen behind
 * the start of the Raft log.
 *
 * @param fromNodeId the source node
 * @param doneBytes the bytes present on the replica, including those that it already had
 * @param totalBytes the size of the checkpoint, or 0 if not yet known
 */
public record CopyDescription(int fromNodeId, long doneBytes, long totalBytes) {}
