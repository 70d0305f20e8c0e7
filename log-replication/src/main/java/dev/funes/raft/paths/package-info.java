/** Checks the network paths from this node to each port of the other nodes (ADR 137). */
@NullMarked
package dev.funes.raft.paths;

import org.jspecify.annotations.NullMarked;
