package dev.funes.broker.queue.engine;

import dev.funes.broker.QueueLookup;
import dev.funes.broker.queue.engine.log.NodeMemory;
import dev.funes.concurrent.ChangeJournal;
import dev.funes.concurrent.Scheduler;
import dev.funes.filter.ValueDecoder;
import dev.funes.proto.v1.Queue;
import dev.funes.replication.node.Replica;
import dev.funes.time.ClusterTime;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;

/**
 * The resources that all queues of a node share.
 *
 * @param fetches runs the steps of queues without a filter
 * @param filters runs the other steps, so that an expensive filter delays only other filters
 * @param elapsedMillis a monotonic clock that omits long pauses of the process
 * @param deadLetters see {@link QueueEngine#watchDeadLetters}
 */
record EngineContext(
    Replica replica,
    QueueLookup queues,
    Executor fetches,
    Executor filters,
    Function<Queue, ValueDecoder> decoder,
    Scheduler timer,
    ClusterTime clock,
    LongSupplier elapsedMillis,
    NodeMemory memory,
    ChangeJournal<ChangedQueue> changes,
    PermitRequests permits,
    ObjIntConsumer<Queue> deadLetters) {}
