/**
 * The queue engine, which runs on the leaders of the data Raft groups. A <i>part</i> is one queue
 * on one partition, and a <i>shard</i> is the parts of one queue in one Raft group. A shard
 * advances in <i>steps</i>, each of which is one change of its replicated rows.
 */
@NullMarked
package dev.funes.broker.queue.engine;

import org.jspecify.annotations.NullMarked;
