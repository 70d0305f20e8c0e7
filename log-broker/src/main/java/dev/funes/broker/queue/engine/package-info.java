/**
 * The queue engine, which runs on the leaders of the data Raft groups. A {@code
 * QueuePartitionState} is one queue on one partition, and its comment shows the states of a record.
 * A {@code QueueStateMachine} holds a queue's partitions in one Raft group. Its {@code QueueRunner}
 * advances it in <i>steps</i>, each of which is one change of the replicated rows.
 */
@NullMarked
package dev.funes.broker.queue.engine;

import org.jspecify.annotations.NullMarked;
