/**
 * Runs the Raft groups of one node. {@link dev.funes.raft.node.RaftNode} replicates commands and
 * passes committed entries to each group's state machine, in order and on one thread. An entry is
 * acknowledged once a quorum has fsynced it. This package also handles leadership (balancing,
 * transfer and failover), voter changes and health checks.
 */
@NullMarked
package dev.funes.raft.node;

import org.jspecify.annotations.NullMarked;
