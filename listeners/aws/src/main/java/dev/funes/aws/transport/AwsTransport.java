package dev.funes.aws.transport;

import dev.funes.broker.ListenerContext;
import dev.funes.gateway.Gateway;
import dev.funes.listener.KnownHosts;

/** What the connections of the port share. */
record AwsTransport(
    ListenerContext node,
    Gateway gateway,
    ActionDispatcher services,
    KnownHosts hosts,
    boolean acceptsUnenforced) {}
