/** Decides when a node gives up its leaderships and its clients (ADRs 131 and 137). */
@NullMarked
package dev.funes.raft.health;

import org.jspecify.annotations.NullMarked;
