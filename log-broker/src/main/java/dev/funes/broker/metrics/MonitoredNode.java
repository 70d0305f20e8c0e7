package dev.funes.broker.metrics;

import dev.funes.broker.GroupApi;
import dev.funes.broker.PeerClient;
import dev.funes.broker.TopicApi;
import dev.funes.broker.quota.NodeLoad;
import dev.funes.broker.routing.Routing;
import dev.funes.time.ClusterTime;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.concurrent.Executor;

/**
 * The parts of a node that monitoring reads. Its APIs apply no access rules.
 *
 * @param peers sends the node's own requests
 * @param executor for work that never blocks
 */
public record MonitoredNode(
    PrometheusMeterRegistry registry,
    Routing routing,
    PeerClient peers,
    NodeLoad load,
    TopicApi topics,
    GroupApi groups,
    ClusterTime clock,
    Executor executor) {}
