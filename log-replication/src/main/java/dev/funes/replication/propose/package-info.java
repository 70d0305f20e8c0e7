/**
 * The leader's write path. It queues commands, batches them into Raft entries, applies
 * backpressure, and decides which record batches are written directly to their segments instead of
 * the Raft log.
 */
@NullMarked
package dev.funes.replication.propose;

import org.jspecify.annotations.NullMarked;
