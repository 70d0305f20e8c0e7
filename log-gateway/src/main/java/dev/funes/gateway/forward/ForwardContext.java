package dev.funes.gateway.forward;

import dev.funes.broker.Broker;
import dev.funes.broker.RequestContext;
import dev.funes.gateway.declare.Definitions;
import dev.funes.gateway.declare.Removals;
import dev.funes.gateway.publish.Dispatcher;
import dev.funes.gateway.route.DeclaredQueue;
import dev.funes.gateway.route.Routes;
import dev.funes.gateway.tap.Taps;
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
    Routes routes,
    Definitions definitions,
    Dispatcher dispatcher,
    Removals removals,
    Taps taps,
    Predicate<DeclaredQueue.Owner> isConnected) {}
