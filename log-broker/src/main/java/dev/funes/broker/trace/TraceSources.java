package dev.funes.broker.trace;

import dev.funes.broker.Authorizer;
import dev.funes.broker.CatalogApi;
import dev.funes.broker.GroupApi;
import dev.funes.broker.LogApi;
import dev.funes.broker.OffsetApi;
import dev.funes.broker.QueueLookup;
import dev.funes.broker.SchemaApi;
import dev.funes.broker.TransactionApi;
import dev.funes.broker.queue.NodeQueues;
import dev.funes.broker.routing.Routing;
import dev.funes.broker.schema.RecordDecoders;

/**
 * The parts of a node that a trace reads. The log, groups, offsets, schemas and transactions check
 * permissions; the others do not.
 */
public record TraceSources(
    Routing routing,
    Authorizer authorizer,
    LogApi log,
    GroupApi groups,
    OffsetApi offsets,
    SchemaApi schemas,
    TransactionApi transactions,
    RecordDecoders decoders,
    CatalogApi catalog,
    QueueLookup queueLookup,
    NodeQueues queues) {}
