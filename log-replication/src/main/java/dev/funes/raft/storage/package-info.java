/**
 * Reads and repairs a Raft group's log files while Ratis is not running on them. Before a group
 * starts, this package validates the log, truncates a torn tail and deletes files that a copied
 * checkpoint replaces.
 */
@NullMarked
package dev.funes.raft.storage;

import org.jspecify.annotations.NullMarked;
