package dev.funes.server.grpc;

import dev.funes.record.BatchValidator;
import dev.funes.replication.node.Replica;
import java.util.concurrent.Executor;

/**
 * What the appends and fetches of a node share.
 *
 * @param executor for work that never blocks; not an apply thread
 */
record LogContext(
    Replica replica,
    Topics topics,
    Leaders leaders,
    OffsetLookup offsets,
    BatchValidator validator,
    Executor executor) {}
