/**
 * Manages a replica's directories: the partitions of a data Raft group, marker files, quarantined
 * data, the disk space reserve and file operations that fsync.
 */
@NullMarked
package dev.funes.replication.disk;

import org.jspecify.annotations.NullMarked;
