/**
 * A partition's records as one queue reads them. {@code QueuePartitionLog} is the interface, and
 * {@code ReplicaLog} reads the local replica through a cache of decoded records.
 */
@NullMarked
package dev.funes.broker.queue.engine.log;

import org.jspecify.annotations.NullMarked;
