/** Coordinates backups, and runs their steps on the leaders of the Raft groups. */
@NullMarked
package dev.funes.broker.backup;

import org.jspecify.annotations.NullMarked;
