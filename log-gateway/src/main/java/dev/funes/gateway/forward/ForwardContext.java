package dev.funes.gateway.forward;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.gateway.DeclaredQueue;
import dev.funes.gateway.declare.DefinitionRemover;
import dev.funes.gateway.declare.DefinitionWriter;
import dev.funes.gateway.publish.MessageDispatcher;
import dev.funes.gateway.route.RoutingTable;
import dev.funes.gateway.transientqueue.TransientQueues;
import java.util.function.Predicate;

/**
 * What the background work uses of its node's gateway.
 *
 * @param own has the node's authority. The work checks the rules of its author itself
 * @param isConnected true for the connections that this node has now
 */
public record ForwardContext(
    Broker broker,
    RequestContext own,
    int self,
    RoutingTable routes,
    DefinitionWriter definitions,
    MessageDispatcher dispatcher,
    DefinitionRemover removals,
    TransientQueues transientQueues,
    Predicate<DeclaredQueue.Owner> isConnected) {}
