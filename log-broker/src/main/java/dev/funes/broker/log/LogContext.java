package dev.funes.broker.log;

import dev.funes.broker.SchemaCheck;
import dev.funes.broker.TransactionEnlister;
import dev.funes.broker.dedup.Deduplication;
import dev.funes.broker.routing.LeaderTracker;
import dev.funes.broker.routing.OffsetLookup;
import dev.funes.broker.routing.TopicResolver;
import dev.funes.replication.node.Replica;
import dev.funes.time.ClusterTime;
import java.util.concurrent.Executor;

/**
 * The components that all appends and fetches of a node share.
 *
 * @param decompression for batches that take too long for the thread of a listener
 * @param executor for work that never blocks; not an apply thread
 */
record LogContext(
    Replica replica,
    TopicResolver topics,
    LeaderTracker leaders,
    OffsetLookup offsets,
    TransactionEnlister enlister,
    SchemaCheck schemas,
    Deduplication deduplication,
    BatchLimits limits,
    ClusterTime clock,
    Executor decompression,
    Executor executor) {}
