package dev.funes.client;

/**
 * The runtime status of a node.
 *
 * @param address the node's id and client address
 * @param reachable false if the node did not respond in time; the remaining components are then
 *     empty, false or 0
 * @param version the Funes version that it runs
 * @param uptimeMillis the time since it started
 * @param heapUsedBytes the Java heap in use
 * @param heapMaxBytes the maximum Java heap
 * @param directUsedBytes the direct memory in use
 * @param dataFreeBytes the free space on the data disk or the Raft log disk, whichever has less
 * @param diskReserveBytes the disk space that the node keeps free
 * @param diskShort true if free space is below the reserve, in which case writes and new topics are
 *     rejected wherever the node has a replica
 * @param scrub the progress and findings of its scrubber
 */
public record NodeDescription(
    NodeAddress address,
    boolean reachable,
    String version,
    long uptimeMillis,
    long heapUsedBytes,
    long heapMaxBytes,
    long directUsedBytes,
    long dataFreeBytes,
    long diskReserveBytes,
    boolean diskShort,
    NodeScrub scrub) {}
