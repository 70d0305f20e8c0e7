/**
 * Log compaction on the leader: finds the partitions that are due, rewrites their segments, and
 * replicates the results.
 */
@NullMarked
package dev.funes.replication.compaction;

import org.jspecify.annotations.NullMarked;
