package dev.funes.client;

/**
 * The status of a node's scrubber, which verifies segments in the background and repairs
 * corruption. The counters start at 0 when the node starts.
 *
 * @param running true if a pass is running or about to start
 * @param passDoneBytes the bytes verified in the current or last pass
 * @param passTotalBytes the bytes to verify when that pass began
 * @param passes the number of completed passes
 * @param scrubbedBytes the bytes verified in all passes
 * @param corruptBatches the number of corrupt batches found
 * @param repairedBatches how many of those were repaired
 * @param repairedIndexes the number of index files rebuilt
 * @param damagedSegments the number of segments with unrepaired corruption
 * @param problem why one of those segments is not repaired; empty if there are none
 */
public record NodeScrub(
    boolean running,
    long passDoneBytes,
    long passTotalBytes,
    long passes,
    long scrubbedBytes,
    long corruptBatches,
    long repairedBatches,
    long repairedIndexes,
    int damagedSegments,
    String problem) {}
