/**
 * The log of one partition on one node: segment files of committed record batches, with their
 * indexes, retention, recovery and scrubbing. The Raft group's apply thread appends and trims; any
 * thread reads without a lock. Applying a batch does not fsync it. After a restart, segments are
 * truncated to the newest checkpoint and the Raft log is replayed; corruption below the checkpoint
 * is reported with its file and position.
 */
@NullMarked
package dev.funes.log;

import org.jspecify.annotations.NullMarked;
