/**
 * Assembles and starts the replicated state of one node. {@link dev.funes.replication.node.Replica}
 * is the facade through which the broker reaches topics, partitions and consumer groups.
 */
@NullMarked
package dev.funes.replication.node;

import org.jspecify.annotations.NullMarked;
