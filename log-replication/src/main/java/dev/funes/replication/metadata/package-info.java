/**
 * The metadata Raft group, which stores topics and placement and allocates producer ids. This
 * package holds its commands, state machine and snapshots, and bootstraps a new cluster.
 */
@NullMarked
package dev.funes.replication.metadata;

import org.jspecify.annotations.NullMarked;
