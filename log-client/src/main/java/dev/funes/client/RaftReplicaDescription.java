package dev.funes.client;

import org.jspecify.annotations.Nullable;

/**
 * The status of one node's replica of a Raft group.
 *
 * @param address the node
 * @param appliedIndex the last applied Raft index, or null if the node did not respond
 * @param lagEntries the number of entries behind the leader's commit index, or null if unknown
 * @param copying the progress of a checkpoint copy, or null if none is running
 */
public record RaftReplicaDescription(
    NodeAddress address,
    @Nullable Long appliedIndex,
    @Nullable Long lagEntries,
    @Nullable CopyDescription copying) {}
