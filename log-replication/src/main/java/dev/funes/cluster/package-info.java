/**
 * Immutable values that identify nodes, Raft groups, topics and partitions and describe their
 * placement. They do not depend on Ratis, RocksDB or gRPC, so every other package can use them.
 */
@NullMarked
package dev.funes.cluster;

import org.jspecify.annotations.NullMarked;
