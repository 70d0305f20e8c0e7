package dev.funes.broker;

import dev.funes.cluster.PartitionId;
import java.nio.file.Path;
import java.util.Map;

/**
 * The disk usage of one node.
 *
 * @param totalBytes the size of the file system of the data directory
 * @param partitionBytes the size of each partition that has a replica on the node
 */
public record NodeStorage(
    Path directory, long totalBytes, long freeBytes, Map<PartitionId, Long> partitionBytes) {}
