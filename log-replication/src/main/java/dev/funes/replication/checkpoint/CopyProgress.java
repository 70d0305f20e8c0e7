package dev.funes.replication.checkpoint;

import dev.funes.cluster.NodeId;

/**
 * The progress of a checkpoint copy.
 *
 * @param from the source node
 * @param doneBytes the bytes that were downloaded or reused from local files
 * @param totalBytes the size of the checkpoint; 0 until it is known
 */
public record CopyProgress(NodeId from, long doneBytes, long totalBytes) {}
