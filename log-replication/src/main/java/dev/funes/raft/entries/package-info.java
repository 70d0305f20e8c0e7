/**
 * Transports Raft entries between nodes. Each stream of entries has its own TCP connection,
 * separate from the gRPC channels of Ratis (docs/adr/0033).
 */
@NullMarked
package dev.funes.raft.entries;

import org.jspecify.annotations.NullMarked;
