package dev.funes.http.transport;

import dev.funes.broker.Broker;
import dev.funes.http.session.SiteChecks;
import dev.funes.http.web.HttpRouter;
import dev.funes.listener.CloseLog;
import dev.funes.listener.MemoryBudget;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What all connections of a listener share.
 *
 * @param threads runs each request on a virtual thread
 * @param bodyBytes the memory that request bodies hold
 * @param stopping completes when the node begins to stop
 */
record HttpTransport(
    Broker broker,
    HttpRouter router,
    SiteChecks sites,
    HttpLimits limits,
    ExecutorService threads,
    AtomicLong bodyBytes,
    MemoryBudget responses,
    CloseLog log,
    InstantSource clock,
    CompletableFuture<Void> stopping) {}
