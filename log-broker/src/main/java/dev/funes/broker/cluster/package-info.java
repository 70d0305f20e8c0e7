/**
 * Cluster health and membership, and the periodic tasks that register this node, poll disks and
 * move Raft groups between nodes.
 */
@NullMarked
package dev.funes.broker.cluster;

import org.jspecify.annotations.NullMarked;
