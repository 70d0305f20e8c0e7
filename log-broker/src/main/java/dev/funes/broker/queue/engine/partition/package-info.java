/**
 * One queue on one partition. {@code QueuePartitionState} moves records between their states, which
 * its comment shows, and {@code LeaseCursor} chooses the next one to lease, by key, priority and
 * selector.
 */
@NullMarked
package dev.funes.broker.queue.engine.partition;

import org.jspecify.annotations.NullMarked;
