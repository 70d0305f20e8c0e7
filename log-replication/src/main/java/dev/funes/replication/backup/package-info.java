/** Captures and uploads a data Raft group for a backup, and writes it back in a restore. */
@NullMarked
package dev.funes.replication.backup;

import org.jspecify.annotations.NullMarked;
