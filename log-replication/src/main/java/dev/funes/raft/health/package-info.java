/** Detects a node that is much slower than its peers (ADR 131). */
@NullMarked
package dev.funes.raft.health;

import org.jspecify.annotations.NullMarked;
