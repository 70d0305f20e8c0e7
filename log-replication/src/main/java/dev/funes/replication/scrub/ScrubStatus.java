package dev.funes.replication.scrub;

/**
 * The scrubber's progress, and its totals since the node started.
 *
 * @param running true while a pass is running or requested
 * @param passDoneBytes the bytes checked in the current or last pass
 * @param passTotalBytes the bytes to check when that pass began
 * @param passes the completed passes
 * @param scrubbedBytes the bytes checked in total
 * @param corruptBatches the corrupt positions found, each counted once
 * @param repairedBatches how many of those are repaired
 * @param repairedIndexes the index files that were rebuilt
 * @param damagedSegments the segments that are still corrupt
 * @param problem why one of them could not be repaired; otherwise empty
 */
public record ScrubStatus(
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
