/** Moves partitions between Raft groups (ADR 110). */
@NullMarked
package dev.funes.broker.move;

import org.jspecify.annotations.NullMarked;
