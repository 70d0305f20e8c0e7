package dev.funes.replication.compaction;

import org.jspecify.annotations.Nullable;

/**
 * The compaction progress of one partition, as a replica sees it.
 *
 * @param cleanOffset no key occurs twice below this offset
 * @param cleanableOffset a pass could reach this offset now
 * @param dirtyBytes the bytes between the two offsets
 * @param dirtyRatio their share of all bytes below the cleanable offset
 * @param lastPassMillis the time of the last completed pass, or 0
 * @param due true if the leader should run a pass
 * @param running true if this node is running a pass
 * @param problem why this node's last pass failed, or null
 */
public record PartitionCompaction(
    long cleanOffset,
    long cleanableOffset,
    long dirtyBytes,
    double dirtyRatio,
    long lastPassMillis,
    boolean due,
    boolean running,
    @Nullable String problem) {}
