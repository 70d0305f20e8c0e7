/**
 * A queue's partitions in one Raft group, and its consumers. {@code QueueStateMachine} runs the
 * steps, without threads, clocks or Raft. Leases and settlements are here because it serves them
 * itself.
 */
@NullMarked
package dev.funes.broker.queue.engine.machine;

import org.jspecify.annotations.NullMarked;
